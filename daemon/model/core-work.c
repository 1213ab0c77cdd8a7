/* The tables of the core's long work. Released versions have stored the names. */

#include "core-work.h"

#define END MR_STAGE_END
#define BACK MR_ADOPTION_RETURNING
#define FOREIGN MR_EFFECT_FOREIGN_NODES

static const MrStage adoption[] = {
        [MR_ADOPTION_NONE] = {""},
        [MR_ADOPTION_PREPARING] = {"Preparing", "the adoption is being prepared",
                                   MR_ADOPTION_MOVING, BACK, MR_STAGE_CHANGES_NODES | FOREIGN},
        [MR_ADOPTION_MOVING] = {"Moving", NULL, MR_ADOPTION_SETTLING, BACK,
                                MR_STAGE_CHANGES_NODES | FOREIGN},
        [MR_ADOPTION_SETTLING] = {"Settling", NULL, MR_ADOPTION_ADOPTED, BACK, FOREIGN},
        [MR_ADOPTION_ADOPTED] = {"Adopted", NULL, MR_ADOPTION_FINISHING, BACK,
                                 MR_STAGE_NEEDS_FINISH | FOREIGN},
        [MR_ADOPTION_FINISHING] = {"Finishing", "the adoption is being finished", END,
                                   .flags = FOREIGN, "the finish has begun"},
        [MR_ADOPTION_FAILED] = {"Failed", NULL, MR_ADOPTION_MOVING, BACK, FOREIGN},
        [MR_ADOPTION_RETURNING] = {"Returning", NULL, MR_ADOPTION_RELEASING, BACK,
                                   MR_STAGE_UNDOES | FOREIGN},
        [MR_ADOPTION_RELEASING] = {"Releasing",
                                   "all nodes are back, and millrace removes its objects", END,
                                   MR_ADOPTION_RELEASING, MR_STAGE_UNDOES | FOREIGN},
        {},
};

const MrWork adoption_work = {MR_WORK(MR_ADOPTION_PROCEDURE, 1, "the adoption", adoption),
                              MR_CHANGE_SUPERVISOR, MR_CHANGE_ALL, .cancel = MR_WORK_PAUSE};

/* These two derive their phases from the objects, and each is the other's way back. */
static const MrStage take_over[] = {
        [TAKE_OVER_PREPARING] = {"Preparing", NULL, TAKE_OVER_CLAIMING, END},
        [TAKE_OVER_CLAIMING] = {"Claiming", NULL, END, END},
        {},
};

const MrWork take_over_work = {MR_WORK(MR_TAKE_OVER_PROCEDURE, 1, "the take-over", take_over),
                               MR_CHANGE_SUPERVISOR, MR_CHANGE_ALL, .cancel = MR_WORK_PAUSE};

static const MrStage hand_back[] = {
        [HAND_BACK_STOPPING] = {"Stopping", NULL, HAND_BACK_RETURNING, END},
        [HAND_BACK_RETURNING] = {"Returning", NULL, END,
                                 .no_way_back = "take the cluster over again afterwards"},
        {},
};

const MrWork hand_back_work = {MR_WORK(MR_HAND_BACK_PROCEDURE, 1, "the hand-back", hand_back),
                               MR_CHANGE_SUPERVISOR, MR_CHANGE_ALL, .cancel = MR_WORK_PAUSE};

#define NEW_KEY "the CA's Secret has the new key already; for an issuer, edit the spec back"

static const MrStage ca_key[] = {
        [CA_KEY_TRUSTING] = {"Trusting", "the nodes restart to trust the new key",
                             CA_KEY_AWAITING_CLIENTS, .flags = MR_STAGE_ROLLS, NEW_KEY},
        [CA_KEY_AWAITING_CLIENTS] = {"AwaitingClients", "clients take the new CA certificate",
                                     CA_KEY_REISSUING, .flags = MR_STAGE_PAUSES, NEW_KEY},
        [CA_KEY_REISSUING] = {"Reissuing", "the nodes get certificates from the new key",
                              CA_KEY_DROPPING, .flags = MR_STAGE_ROLLS, NEW_KEY},
        [CA_KEY_DROPPING] = {"Dropping", "the nodes give up the former key", END,
                             .flags = MR_STAGE_ROLLS, NEW_KEY},
        /* Only the change to a shared issuer begins here. */
        [CA_KEY_PREPARING] = {"Preparing", "the nodes get subjects that no other cluster has",
                              CA_KEY_TRUSTING, .flags = MR_STAGE_ROLLS, "edit the spec back"},
        {},
};

const MrWork ca_key_work = {MR_WORK("CaKey", 0, "the change of a CA key", ca_key), MR_CHANGE_TRUST};
