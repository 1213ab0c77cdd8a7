#include "absent-kinds.h"

#define NODES "use millctl describe, millctl logs and millctl restart for the nodes of a cluster"
#define ADDRESSES "the addresses of a cluster are in its status.listeners"
#define CLAIMS "millctl describe shows the storage of a cluster"
#define WORKLOADS "it runs only the kinds of 'kubectl api-resources --verbs=watch'"

const Builtin absent_kinds[] = {
        {"", "Endpoints", "endpoints", "ep", false, "", ADDRESSES},
        {"", "Node", "nodes", "no", true, "", "use kubectl get hosts"},
        {"", "PersistentVolume", "persistentvolumes", "pv", true, "", CLAIMS},
        {"", "PersistentVolumeClaim", "persistentvolumeclaims", "pvc", false, "", CLAIMS},
        {"", "Pod", "pods", "po", false, "", NODES},
        {"", "ReplicationController", "replicationcontrollers", "rc", false, "", WORKLOADS},
        {"", "Service", "services", "svc", false, "", ADDRESSES},
        {"apps", "DaemonSet", "daemonsets", "ds", false, "", WORKLOADS},
        {"apps", "Deployment", "deployments", "deploy", false, "", WORKLOADS},
        {"apps", "ReplicaSet", "replicasets", "rs", false, "", WORKLOADS},
        {"apps", "StatefulSet", "statefulsets", "sts", false, "", NODES},
        {"batch", "CronJob", "cronjobs", "cj", false, "", WORKLOADS},
        {"batch", "Job", "jobs", NULL, false, "", WORKLOADS},
        {"networking.k8s.io", "Ingress", "ingresses", "ing", false, "", ADDRESSES},
        {},
};
