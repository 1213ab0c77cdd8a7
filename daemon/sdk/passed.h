#pragma once

/* One more of MrFieldFlags, for a list whose elements go into a pod as they are written. Their
 * unknown members have an effect, so the warning does not call them ignored. They stay out of the
 * CRDs, so only a resource from a file can have them. */
#define MR_PASSED (1U << 17)
