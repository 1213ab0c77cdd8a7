#pragma once

#include "resources.h"

struct Resources {
        MrFollowing following;
        const Registry *registry;
        Store *store;
        const MrPlatformOps *ops;
        MrPlatform *platform;
        StoreSubscription *subscription;
        const MrTree *standalone; /* NULL: not standalone */
        const MrKind **kinds;     /* those that are watched */
        bool is_active;
        MrTree *seen;     /* map kind → map "NS/NAME" → null: until the kind is listed */
        MrTree *refusals; /* map key → see refusal.h */
        MrTree *waiting;  /* map key → what comes when the former one of its name is gone */
};
