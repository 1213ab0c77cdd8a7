#pragma once

/* What Kafka's client, the engine and the operand share about the passwords in a cluster. */

#define PASSWORD_KIND "Password"

/* Keys of a found body, if the brokers disagree. At most one is set. */
#define PASSWORD_LACKING "lacking" /* the set of the ids of brokers that have no such password */
#define PASSWORD_DIFFERS "differs" /* true: brokers have different passwords, so one lags */

/* A key beside PASSWORD_LACKING: true if at least half of the brokers have the password. */
#define PASSWORD_MOST_HAVE "most_have"

/* A key of an entity in a tenant's view: whether the daemon's last write has removed the entity.
 * Only that shows that the controller lacks a password. */
#define MR_ENTITY_REMOVED "removed"

/* The iterations of the random password that a deletion writes first. */
#define PASSWORD_VOID_ITERATIONS 4609
