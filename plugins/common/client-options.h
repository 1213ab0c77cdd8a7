#pragma once

/* The names of the options of Kafka's clients and of Connect's workers. */

#include <stdbool.h>

/* The key without a prefix such as "producer.". */
const char *client_option_name(const char *key);
bool client_option_exists(const char *name);
/* The option that a misspelled name stands for, or NULL. */
const char *client_option_meant(const char *name);
