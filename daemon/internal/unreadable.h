#pragma once

/* A key in the metadata of an object of which a platform could read only a part. It says which
 * value is missing and why. An API server drops this key, so no user can write it. */
#define MR_UNREADABLE "unreadable"
