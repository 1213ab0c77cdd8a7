/* The queues of tenants, and when each runs. */

#include <malloc.h>

#include "tenants.h"

/* Batches of tenants that make keys or objects of the platform at the same time. */
#define ACTING_MAX 32U
/* So many changes are sent while further tenants are still being planned. The cluster and the
 * worker threads then work beside the loop. */
#define WRITE_EARLY 200U
/* After so many turns or listed entities, several MiB are free. */
#define TRIM_AFTER 2000U
/* Wishes that are this close share one walk over all tenants. */
#define WAKE_GRAIN_USEC (SEC / 10)

void tenant_move(Tenant *tenant, TenantQueue *queue) {
        TenantQueue *old = tenant->queue;

        if (old) {
                *(tenant->previous ? &tenant->previous->next : &old->first) = tenant->next;
                *(tenant->next ? &tenant->next->previous : &old->last) = tenant->previous;
                old->n--;
        }
        tenant->queue = queue;
        if (!queue)
                return;
        tenant->previous = queue->last;
        tenant->next = NULL;
        *(queue->last ? &queue->last->next : &queue->first) = tenant;
        queue->last = tenant;
        queue->n++;
        engine_go(tenant->tracked.engine);
}

void tenant_queue_move(TenantQueue *from, TenantQueue *to) {
        while (from->first)
                tenant_move(from->first, to);
}

/* Every other queue leads back to `ready`. */
void tenant_resume(Tenant *tenant) {
        if (!tenant->queue)
                tenant_move(tenant, &tenant->tracked.engine->tenants->ready);
}

void tenant_wake(Tenant *tenant) {
        tenant->is_stale = true;
        tenant_resume(tenant);
}

void tenant_wake_after(Tenant *tenant, uint64_t usec) {
        Tenants *tenants = tenant->tracked.engine->tenants;

        engine_schedule(&tenant->tracked, usec);
        tenants->wake_usec = engine_earlier(tenants->wake_usec, tenant->tracked.scheduled_usec);
}

void tenant_set_settled(Tenant *tenant, bool is_settled) {
        Tenants *tenants = tenant->tracked.engine->tenants;

        tenants->n_settled = tenants->n_settled - tenant->tracked.is_settled + is_settled;
        tenant->tracked.is_settled = is_settled;
}

void tenants_wake(Engine *engine) {
        Tenants *tenants = engine->tenants;
        uint64_t now = now_usec();

        if (tenants->wake_usec == 0 || now < tenants->wake_usec)
                return;
        tenants->wake_usec = 0;
        for (size_t i = 0; i < tenants->all.n; i++) {
                Tracked *tracked = tenants->all.items[i];
                if (tracked->scheduled_usec > 0 && tracked->scheduled_usec <= now) {
                        tracked->scheduled_usec = 0;
                        tenant_wake(tracked->tenant);
                }
                tenants->wake_usec = engine_earlier(tenants->wake_usec, tracked->scheduled_usec);
        }
        if (tenants->wake_usec > 0 && tenants->wake_usec < now + WAKE_GRAIN_USEC)
                tenants->wake_usec = now + WAKE_GRAIN_USEC;
}

/* Only the replica that leads has an observation. */
static bool may_run(const Engine *engine) {
        return engine->seen > 0 && !engine->platform_error;
}

uint64_t tenants_next_usec(const Engine *engine) {
        uint64_t next = engine->tenants->wake_usec;

        for (const System *system = engine->tenants->systems; system; system = system->next)
                if (may_run(engine) && !system->down && !system_is_busy(system))
                        next = engine_earlier(next, system->sweep_usec);
        return next;
}

static void trim_at_rest(Tenants *tenants) {
        if (tenants->n_handled < TRIM_AFTER || tenants->acting.n + tenants->parked.n > 0)
                return;
        for (const System *system = tenants->systems; system; system = system->next)
                if (system_is_busy(system))
                        return;
        tenants->n_handled = 0;
        (void) malloc_trim(0);
}

bool tenants_are_queued(const Engine *engine) {
        return may_run(engine) && engine->tenants->ready.first &&
               engine->tenants->acting.n < ACTING_MAX;
}

bool tenants_run(Engine *engine, uint64_t until_usec) {
        Tenants *tenants = engine->tenants;
        bool has_more;

        if (!may_run(engine))
                return false;
        engine_gather_statuses(engine, true);
        while ((has_more = tenants_are_queued(engine)) && now_usec() < until_usec) {
                tenants->n_handled++;
                tenant_take_turn(tenants->ready.first);
        }
        engine_gather_statuses(engine, false);
        for (System *system = tenants->systems; system; system = system->next)
                if (!has_more || system->to_write.n >= WRITE_EARLY)
                        system_run(system);
        if (!has_more)
                trim_at_rest(tenants);
        return has_more;
}

/* An observation costs as much as all objects, so one serves as many tenants as possible. */
bool tenants_want_observation(const Engine *engine) {
        return engine->tenants->parked.n > 0 && engine->tenants->ready.n == 0;
}

void tenants_observed(Engine *engine) {
        tenant_queue_move(&engine->tenants->parked, &engine->tenants->ready);
        standalone_connect(engine);
}
