# `make OUT=FOLDER` builds elsewhere. The cluster files expect the programs in `build`.
OUT ?= build
CFLAGS = -O1 -Wall -Wextra -Werror -pthread
SERVERS = raft-register lsm-store primary-backup-log
COMMON = $(filter-out common/client.c,$(wildcard common/*.c))

all: $(addprefix $(OUT)/,$(SERVERS) client)

$(OUT)/client: common/client.c common/buffer.c common/logging.c common/sockets.c $(wildcard common/*.h) | $(OUT)
	$(CC) $(CFLAGS) -o $@ $(filter %.c,$^)

.SECONDEXPANSION:
$(addprefix $(OUT)/,$(SERVERS)): $(OUT)/%: $$(wildcard $$*/*.[ch]) $(COMMON) $(wildcard common/*.h) | $(OUT)
	$(CC) $(CFLAGS) -Icommon -o $@ $(filter %.c,$^)

$(OUT):
	mkdir -p $@

.PHONY: all
