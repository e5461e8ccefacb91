// One program has both roles. The last address is the coordinator's.
#include <stdlib.h>

#include "canary.h"
#include "cluster.h"
#include "logging.h"

int main(int count, char **arguments) {
    if (count != 3) {
        fatal("usage: primary-backup-log ID BROKER,BROKER,BROKER,COORDINATOR");
    }
    bug_select();
    long self = atol(arguments[1]);
    if (self == COORDINATOR) {
        run_coordinator(arguments[2]);
    }
    run_broker(self, arguments[2]);
}
