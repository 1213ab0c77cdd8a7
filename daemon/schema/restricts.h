#pragma once

/* A flag of an MrField, beside MrFieldFlags: without this setting, everything is allowed. Its key
 * without a value is then an error. YAML leaves such a key when the last entry is commented out. */
#define MR_RESTRICTS (1U << 31)
