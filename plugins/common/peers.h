#pragma once

/* Some ports admit only their resource's namespace or hosts: that of a bridge, and JMX. For each,
 * one annotation names further networks, and another one further namespaces. */

#include "internal/peers.h"
#include "safe-defaults.h"

#define BRIDGE_NETWORKS_ANNOTATION "millrace.io/allowed-networks"
#define BRIDGE_NAMESPACES_ANNOTATION "millrace.io/allowed-namespaces"
#define JMX_NETWORKS_ANNOTATION "millrace.io/jmx-networks"
#define JMX_NAMESPACES_ANNOTATION "millrace.io/jmx-namespaces"
#define PEERS_OF_BRIDGE BRIDGE_NETWORKS_ANNOTATION, BRIDGE_NAMESPACES_ANNOTATION
#define PEERS_OF_JMX JMX_NETWORKS_ANNOTATION, JMX_NAMESPACES_ANNOTATION

typedef struct PeersRule {
        const char *networks, *namespaces; /* the annotations */
        const char *port;                  /* in words */
        const char *hosts;                 /* MR_PEER_MACHINES or MR_PEER_OWN_MACHINES */
        MrDefaults since;                  /* older resources need an annotation */
} PeersRule;

/* Checks the values of all four annotations. */
int peers_admit(const MrResource *resource, MrError *err) _must_check_;
/* Whether an annotation asks for the limit. */
bool peers_are_named(const PeersRule *rule, const MrResource *resource, const MrFacts *facts);
/* The peers of the port's endpoint. There are none if it stays open to all. */
MrStrings peers_of(const PeersRule *rule, const MrResource *resource, const MrFacts *facts,
                   MrArena *arena);
/* Gives the advice for a port that stays open. */
void peers_advise(const PeersRule *rule, const MrResource *resource, const MrFacts *facts,
                  MrParts *parts);
