# The named lists of tests/run. An entry is a suite, a job or another list.

short=(lint runner unit golden/{programs,abi,annotations,before,client-config,explain,review,steering,mirrors,effects,unworkable,teams,commands,completion,crds,deploy,init,inputs,java,kubectl-plugin,leaks,manual,monitoring,needrestart,offline,quickstart,reference,secrets,selinux,usage} {sim,fuzz}/programs journeys/tenants)

# CI has about 35 minutes on two processors. A new job with real servers belongs in the gate.
ci=(
        short
        sanitized/{unit,golden,sim-core,fuzz} sim/long fuzz/seeded golden/{options,start-checks,fips,recover}
        analysis api
        # Slips, three hosts, real pods, real Connect workers and the upgrade
        hosts/{slips,several} cluster/pods journeys/workers-in-pods hosts/upgrade-0.8
        hosts/{hostd,isolation,hardened,backup,hostile-users,plugin}
        # An API server without nodes
        cluster/{running,resources,first-pass,lists,place,refusals,budgets} journeys/churn
)

release=(
        ci sim/longest sanitized/sim hosts/production-size
        cluster/{restore,kept-cas,leaks,beside-strimzi,crds,manifests,openshift,outward,replicas,late-watches,stored-version}
        # Losses of data, of a node and of the control host
        journeys/{losing-a-disk,own-topics,every-verb,storage-slips,needed-nodes,tiers-on-a-host} hosts/{slips-long,files,crash,standby,old-backup,replaced-host}
        # A spare for a dead host, and uneven brokers
        hosts/spare journeys/imbalance-{on-a-host,in-pods}
        # Offsets, transactions, share groups and tiered segments; addresses in ACLs, and mirrors that loop
        journeys/{all-state,denials-and-loops}
        # Mirrors that move to a new listener
        journeys/mirror-moves-{on-a-host,in-pods}
        # A producer that fills small disks
        journeys/filling-{on-hosts,in-pods}
        # Removed thread counts, cordoned volumes, and stored options that the next release refuses
        journeys/{dynamic,stored}-options
        # A late Secret, a wrong clock, a refused spec, Flux, and revocations
        journeys/{late-secret-in-pods,clock-on-hosts} cluster/{protections,flux,users}
        # A hanging transaction, a share group, and remote segments without their store
        journeys/readers-{on-a-host,in-pods}
        # Adoptions, the migration from ZooKeeper, and relocations from a host into pods and back
        hosts/{adopt,hostd-adopt} cluster/adoption journeys/migration-in-pods cluster/pods-relocation
        # A limit, a policy, a quota, owners and modes, an old state, and a wait that outlasts the certificates
        journeys/{low-limit-in-pods,high-request,low-request,drain-roles,image-policy,permissions,etcd-restore,going-back-in-pods,late-renewal-on-a-host,lost-password} cluster/next-pod hosts/old-state
        # A lost right, a refused growth, an unmounted disk, a kubelet that restarts, clones, and systemd at boot and shutdown
        cluster/{rights,growth} journeys/{disks-and-clones,kubelet,share-group} hosts/{control-clone,drill,hostd-systemd}
        # A daemon that is killed while it creates users
        cluster/new-users
        # The spread over zones, and the verdict of a cluster that cannot be planned
        cluster/zones journeys/no-plan-in-pods
        # A full volume, a crash and a lost machine, with a real kubelet
        journeys/causes-in-pods
        # Firewalls and name servers between clients and brokers
        journeys/reach-{on-hosts,in-pods} hosts/who-connects
        # Disks that do not answer
        journeys/{frozen,dead}-disk hosts/hostd-silent-disk
        # The clients that Kafka 4 drops
        journeys/old-clients-{on-a-host,in-pods}
        # The manual's tasks, its first steps on Kubernetes, and its pods that do not start
        journeys/manual-{on-a-host,in-pods} cluster/pods-manual
        # The files of a client, with Java, confluent-kafka and kcat
        journeys/client-config{,-in-pods}
        # Why a client cannot connect
        journeys/denied-{on-a-host,zookeeper,in-pods}
        # The stop of a whole cluster, issuers, the upgrades in pods and of several hosts, and the RPM
        journeys/{stop-on-a-host,stop-in-pods,issuers-on-a-host} cluster/pods-upgrade-0.8 hosts/{upgrade-several,rpm-signed}
        # A spec that names no option
        journeys/defaults-{on-hosts,in-pods}
        # A certificate whose name returns
        journeys/revoked-{on-a-host,in-pods}
        # What other machines have: Python 3.9, Java 11, the newest OpenSSH, and a proxy
        golden/old-python hosts/{proxy,quickstart-proxy}
        # The recovery of a quorum with the tools of apache/kafka, and the rights of a project's users
        journeys/quorum-from-outside cluster/user-rights
        # Applications with names, while a retention moves, ACLs go on or off, and brokers lose passwords
        journeys/{applications,applications-zookeeper,acls-off}
        # The example of a platform
        hosts/processes
        # Teams with only their own role, and Kafka Streams
        journeys/teams-{on-a-host,in-pods} journeys/team-{limits,summary} journeys/team-leaves-{a-host,pods}
        # gcc 11, arm64, and the newest Kubernetes
        bare/compilers cluster/pods-newest
        # The files of a release, the manual's site, and the image from a clone
        golden/{release,site} bare/image
)
