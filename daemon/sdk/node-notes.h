#pragma once

/* Every platform keeps an entry of MrWorkload.notes whose key begins with this. It is never named
 * as the reason for a restart. */
#define MR_NODE_NOTE "millrace.note."
