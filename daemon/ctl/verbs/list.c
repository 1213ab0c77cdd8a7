#include "ctl/verbs/list.h"

#include "sdk/str.h"

const Listing listings[] = {
        {"approvals", "losses that wait for your approval", list_approvals},
        {"holds", "nodes that are held", list_holds},
        {"retained", "storage of removed nodes", list_retained},
        {"set-aside", "deleted data that hosts can still bring back", list_set_aside},
        {"kubeconfigs", "valid kubeconfigs", list_kubeconfigs},
        {"reasons", "reasons of warnings, conditions and events, for 'millctl explain'",
         list_reasons},
        {},
};

int verb_list(Ctl *ctl) {
        const Options *options = &ctl->options;

        if (options->n_arguments > 1)
                return ctl_misused(ctl, "name one list: millctl list approvals");
        for (const Listing *listing = listings; listing->name; listing++)
                if (options->n_arguments == 0)
                        fprintf(ctl->out, "%-13s %s\n", listing->name, listing->doc);
                else if (mr_streq(listing->name, options->arguments[0]))
                        return listing->print(ctl);
        if (options->n_arguments == 0)
                return CTL_OK;
        return ctl_misused(ctl,
                           "there is no list %s; 'millctl list' names the lists, and 'millctl get' "
                           "shows resources",
                           options->arguments[0]);
}
