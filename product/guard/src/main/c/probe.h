// A probe or a hook; see probe.c.
#pragma once

#include "gate.h"

enum probe_kind { STARTUP, LIVENESS, READINESS, STARTED, POST_START, PRE_STOP };

struct probe {
    struct location status;
    enum probe_kind kind;
    centis delay, timeout;
    char **action;
};

int probe_run(const struct probe *probe);
