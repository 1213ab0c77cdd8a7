# The named lists of tests/run. An entry is a suite, a job or another list.

short=(lint runner unit golden/{programs,abi,annotations,commands,completion,crds,deploy,inputs,java,kubectl-plugin,manual,monitoring,needrestart,offline,selinux} {sim,fuzz}/programs journeys/tenants)

ci=(
        short
        sanitized/{unit,golden,sim,fuzz} sim/long fuzz/seeded golden/{options,fips}
        analysis api
        # Seeded slips, three hosts, an adoption, real pods, real Connect workers and the upgrade.
        hosts/{slips,several,adopt} cluster/pods journeys/workers-in-pods hosts/upgrade-0.5
        hosts/{hostd,hostd-adopt,isolation,hardened,backup,hostile-users,files,plugin} journeys/issuers-on-a-host
        # The API server suite
        cluster/{running,resources,restore,beside-strimzi,adoption,crds,first-pass,manifests,openshift,outward}
        cluster/{replicas,lists,place,refusals,late-watches}
)

release=(
        ci hosts/production-size
        # Losses of data, of a node and of the control host
        journeys/{losing-a-disk,storage-slips,needed-nodes} hosts/{crash,standby,old-backup}
        # The stop of a whole cluster, the upgrade in pods, and the RPM
        journeys/{stop-on-a-host,stop-in-pods} cluster/pods-upgrade-0.5 hosts/rpm-signed
)
