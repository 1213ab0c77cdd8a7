#pragma once

/* Lists the objects of a foreign cluster, and asks the API server whether it would allow their
 * take-over. It changes nothing. */

#include "inventory.h"

typedef struct Survey Survey;
/* The result is the `survey` of MrEnvironment.foreign. The callback may free the Survey. */
typedef void (*SurveyDone)(void *userdata, MrTree *take_result);

/* `done` is called once, from the event loop. With an inventory, it also checks the rights of an
 * adoption. */
Survey *survey_new(MrPlatform *platform, const Watched *cluster, const Inventory *inventory,
                   SurveyDone done, void *userdata);
Survey *survey_free(Survey *survey);
