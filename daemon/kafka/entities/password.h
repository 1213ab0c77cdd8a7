#pragma once

#include "internal/passwords.h"
#include "kafka/entities/private.h"

#define MECHANISM_SHA_512 2

/* password-describe.c */
extern const KafkaStage password_describing[];
/* After a deletion, a describe reports the password as unreadable until each broker lacks it. */
void password_await_absence(KafkaEntities *operation, const char *name, bool is_awaited);
