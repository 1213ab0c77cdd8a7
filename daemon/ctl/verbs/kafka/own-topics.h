#pragma once

#include "ctl/verbs/kafka/kafka.h"

/* Refuses a command that would break one of Kafka's own topics among its arguments. Without
 * `is_edit`, the command creates or deletes them. */
int admin_guard_own_topics(const Admin *admin, bool is_edit, MrError *err) _must_check_;
