#pragma once

/* A key in the wanted body of an entity. Its value is the body to use instead, while any node of
 * the resource does not run with its current files. Such a node may start with older ones. */
#define MR_ENTITY_INTERIM "interim"
/* Another such key: the change only repairs what a fault has broken, so an adoption does not hold
 * it. */
#define MR_ENTITY_REPAIRS "repairs"
