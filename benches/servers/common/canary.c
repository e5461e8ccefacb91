#include "canary.h"

#include <stdlib.h>

#include "logging.h"

const char *bug_name = "";

void bug_select(void) {
    const char *name = getenv("BUG");
    if (name != NULL && name[0] != '\0') {
        bug_name = name;
        log_line("running with the bug %s", name);
    }
}
