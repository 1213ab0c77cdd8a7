#!/bin/bash
# plan --before passes an edit of what steers kustomize, Flux or Argo CD only if it knows that edit to be harmless.
# shellcheck disable=SC2016
# level: short
. "$(dirname "$0")/../lint/tap.sh"
. "$(dirname "$0")/reviewing.bash"

begin
mkdir old/base old/prod old/prod/patches && mv old/*.yaml old/base && cp -r old/base old/dev
echo '{namespace: dev, resources: [kafka.yaml, t.yaml], commonLabels: {strimzi.io/cluster: shop}}' >old/dev/kustomization.yaml
echo '{resources: [kafka.yaml, t.yaml]}' >old/base/kustomization.yaml
echo '{namespace: prod, resources: [../base], patches: [{path: patches/p.yaml}]}' >old/prod/kustomization.yaml
{ topic t 'config: {retention.ms: 999}'; echo '--- {apiVersion: apps/v1, kind: Deployment, spec: {replicas: 2}}'; } >old/prod/patches/p.yaml
edit "an unchanged patch is a warning" base/t.yaml 's/: 3/: 6/' 0 '^warning .*patches of prod/kustomization.yaml'
edit "a changed patch is unknown" prod/patches/p.yaml 's/999/1/' 1 '^unknown .*patches'
edit "a patch of another kind passes" prod/patches/p.yaml 's/replicas: 2/replicas: 3/' 0 -
edit "a kustomization gives its namespace and labels" dev/t.yaml 'p; s/name: t,.*/name: u}}/' 0 '^# KafkaTopic/dev/u, new'
edit "another namespace is a deletion" dev/kustomization.yaml 's/dev/test/' 1 '^loss +topic t'
edit "another namespace of an overlay is unknown" prod/kustomization.yaml 's/prod/test/' 1 '^unknown .*namespace'
edit "a file that is no longer listed is unknown" dev/kustomization.yaml 's/, t.yaml//' 1 '^unknown .*no longer includes KafkaTopic/dev/t'
rm -r new && cp -a old new && mv new/dev new/moved
verdict "a folder that no applier follows is unknown when it moves" "$(gives 1 '^unknown +the move of' -)"
rm -r new/prod
verdict "a removed overlay is unknown" "$(gives 1 '^unknown .*no longer includes Kafka/' -)"
verdict "a base that is not read is unknown" "$(plan --before old/prod -f old/prod -R 2>&1 | errors_of grep '^unknown .*../base')"
topic own '' >old/prod/own.yaml && sed -i 's/base/&, own.yaml/' old/prod/kustomization.yaml && again
verdict "beside resources that are read, it is a warning" "$(plan --before old/prod -f new/prod -R --fail-on-loss 2>&1 | errors_of grep '^warning .*../base')"
sed -i 's|../base, ||' new/prod/kustomization.yaml
verdict "its removal is unknown" "$(plan --before old/prod -f new/prod -R 2>&1 | errors_of grep '^unknown .*../base')"
edit "another program's annotation passes" base/kustomization.yaml 's/^{/&commonAnnotations: {team: a}, /' 0 -
edit "one of Strimzi's is unknown" base/kustomization.yaml 's|^{|&commonAnnotations: {strimzi.io/managed: "false"}, |' 1 '^unknown .*commonAnnotations'
edit "an input that does not exist is named" base/kustomization.yaml 's/t.yaml/&, gone.yaml/' 0 '^warning .*gone.yaml, which does not exist'
again && topic v '' >new/base/v.yaml
verdict "a new file that is not listed is named" "$(gives 0 '^warning +no kustomization lists new/base/v.yaml' -)"
again && echo 'resources: [prod, dev]' >new/kustomization.yaml
verdict "a first kustomization that lists the others passes" "$(gives 0 - -)"
again && cp -r new/prod new/test && rm new/test/own.yaml && sed -i 's/prod/test/; s/, own.yaml//' new/test/kustomization.yaml
verdict "so does a further overlay" "$(gives 0 - -)"
topic top '' >old/top.yaml && echo 'resources: [prod, top.yaml]' >old/kustomization.yaml && again && rm new/kustomization.yaml
verdict "a deleted kustomization is unknown" "$(gives 1 '^unknown .*includes .*KafkaTopic/default/top' -)"
begin && again && echo 'resources: [kafka.yaml]' >new/kustomization.yaml
verdict "a first kustomization that leaves a file out is unknown" "$(gives 1 '^unknown .*includes KafkaTopic/default/t' -)"

# Flux and Argo CD. One applier has our resources, and one another application.
flux() { # NAME PATH [FIELDS]
        echo "--- {apiVersion: kustomize.toolkit.fluxcd.io/v1, kind: Kustomization, metadata: {name: $1, namespace: flux-system}," \
                "spec: {path: $2, interval: 10m, prune: true, targetNamespace: one, sourceRef: {kind: GitRepository, name: git}, ${3:-}}}"
}
argo() { # NAME PATH
        echo "--- {apiVersion: argoproj.io/v1alpha1, kind: Application, metadata: {name: $1, namespace: argocd}, spec: {project: default," \
                "destination: {name: in-cluster, namespace: one}, source: {path: $2, repoURL: 'https://git.example/a.git', targetRevision: HEAD}}}"
}
repository() { # TOOL [SED-SCRIPT of the cluster]
        begin "${2:-}"
        mkdir -p old/apps/{shop,web} old/cluster && mv old/*.yaml old/apps/shop
        echo '{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}}' >old/apps/web/web.yaml
        "$1" shop ./apps/shop >old/cluster/shop.yaml
        "$1" web ./apps/web >old/cluster/web.yaml
        "$1" root ./cluster >old/root.yaml
        echo 'resources: [shop.yaml, web.yaml]' >old/cluster/kustomization.yaml
}
patch() { echo "patches: [{target: {$1}, patch: '[{op: add, path: /spec/a, value: 1}]'}]"; }
for tool in flux argo; do
        repository $tool
        edit "$tool: a removed applier is unknown" cluster/shop.yaml d 1 '^unknown .*/shop no longer applies Kafka/default/shop'
        mapfile -t accept < <(codes)
        verdict "$tool: its code lets it pass" "$(gives 0 '^accepted' - "${accept[@]}")"
        edit "$tool: so is one that is no longer listed" cluster/kustomization.yaml 's/shop.yaml, //' 1 '^unknown .*no longer includes .*/shop'
        edit "$tool: and the applier of that one" root.yaml d 1 '^unknown .*/root no longer applies .*/shop'
        edit "$tool: and one with a new name" cluster/shop.yaml 's/name: shop/name: depot/' 1 '^unknown .*/shop no longer applies'
        edit "$tool: and one that gets another namespace" cluster/kustomization.yaml '$anamespace: other' 1 '^unknown .*/shop no longer applies'
        edit "$tool: and one with another path" cluster/shop.yaml 's|apps/shop|apps/web|' 1 '^unknown .*/shop no longer applies'
        edit "$tool: another target namespace is unknown" cluster/shop.yaml 's/: one/: two/' 1 '^unknown +the field (targetNamespace|destination) of'
        mapfile -t accept < <(codes)
        edit "$tool: its code covers no third one" cluster/shop.yaml 's/: one/: three/' 1 - '^accepted' "${accept[@]}"
        edit "$tool: a second applier of existing resources is unknown" root.yaml "\$a$($tool more apps/shop)" 1 '^unknown .*/more begins to apply'
        edit "$tool: a patch of the applier is unknown" cluster/kustomization.yaml "\$a$(patch 'kind: "Kustomization|Application"')" 1 '^unknown .*patches'
        for change in '$patch: delete' 'spec: {targetNamespace: null, source: null}' 'spec: {generators: [{list: {elements: [{a: b}]}}]}'; do
                edit "$tool: so is one with $change" cluster/kustomization.yaml \
                        "\$apatches: [{patch: '$($tool shop a | sed "s/^--- //; s/spec: .*/$change}/")'}]" 1 '^unknown .*patches'
        done
        edit "$tool: a patch of the other applier passes" cluster/kustomization.yaml "\$a$(patch 'kind: Kustomization, name: web')" 0 -
        edit "$tool: the other application changes freely" cluster/web.yaml 's/: one/: two/' 0 '^Nothing to do'
        edit "$tool: and goes freely" cluster/kustomization.yaml 's/, web.yaml//' 0 '^Nothing to do'
        edit "$tool: another spelling of the path passes" cluster/shop.yaml 's|./apps/shop|apps/shop/|' 0 '^Nothing to do'
        again && mv new/apps/shop new/apps/moved && sed -i 's|apps/shop|apps/moved|' new/cluster/shop.yaml
        verdict "$tool: a path that follows its folder passes" "$(gives 0 '^Nothing to do' -)"
        again && mv new/apps/shop/t.yaml new/apps/web
        verdict "$tool: a file that leaves the path is unknown" "$(gives 1 '^unknown .*/shop no longer applies KafkaTopic/default/t,' -)"
        again && rm -r old/apps/shop old/cluster/shop.yaml && topic x '' | sed s/shop/other/ | tee {old,new}/apps/web/x.yaml >/dev/null
        verdict "$tool: a new applier of new resources passes" "$(gives 0 '^start ' -)"
        repository $tool && cp -r old/apps/shop old/apps/copy
        edit "$tool: a copy that nothing applies is no duplicate" apps/shop/t.yaml 's/86400000/3600000/' 1 '^loss .*1 hour' '^(unknown|error)'
        edit "$tool: and does not hide a deletion" apps/shop/t.yaml d 1 '^unknown .*no longer applies KafkaTopic'
        edit "$tool: an edit of the copy is unknown" apps/copy/t.yaml d 1 '^unknown .*apps/copy/t.yaml'
        repository $tool && again && sed -i 's/: one/: two/' new/cluster/{shop,web}.yaml
        verdict "$tool: a path that the command does not name is searched" "$(
                plan --before old/cluster -f new/cluster 2>&1 | grep -E '^unknown|/web' | errors_of grep -c '^unknown .*/shop changes' | grep -vx 1
        )"
        $tool far deploy/kafka >>old/root.yaml && $tool other deploy/dns >>old/root.yaml
        edit "$tool: Kafka in another repository is unknown" root.yaml '/far/d' 1 '^unknown .*/far no longer applies .*not read'
        edit "$tool: another application there passes" root.yaml '/other/d' 0 -
done
repository flux
mkdir -p old/chart/templates old/parts/{ours,theirs}
echo '{apiVersion: v2, name: web}' >old/chart/Chart.yaml
echo '{{- if .Values.web }}: [' >old/chart/templates/web.yaml
for part in ours theirs; do echo '{kind: Component, namePrefix: a-}' >old/parts/$part/kustomization.yaml; done
echo '{resources: [web.yaml, "https://git.example/dns?ref=v1"], namespace: a, components: [../../parts/theirs]}' >old/apps/web/kustomization.yaml
sed -i 's|interval: 10m|&, components: [../../parts/ours]|' old/cluster/shop.yaml
edit "the template of another program's chart is skipped" chart/templates/web.yaml 's/web/www/' 0 'skipped: .*1 template'
edit "another program's broken file is skipped" apps/web/web.yaml 's/}}/}/' 0 -
edit "a broken applier of ours fails" cluster/shop.yaml 's/}}$//' 1 '^unknown .*/shop no longer applies'
edit "another program's overlay changes freely" apps/web/kustomization.yaml 's/v1/v2/; s/: a,/: b,/' 0 - 'apps/web'
edit "so does its component" parts/theirs/kustomization.yaml 's/a-/b-/' 0 -
edit "the component of our applier is unknown" parts/ours/kustomization.yaml 's/a-/b-/' 1 '^unknown .*field components of'
echo 'components: [../parts/theirs]' >>old/cluster/kustomization.yaml && again
rm -r old/apps/shop old/cluster/shop.yaml && sed -i 's/shop.yaml, //' old/cluster/kustomization.yaml
verdict "a first cluster does not change the kustomizations above it" "$(gives 0 '^start ' -)"
repository flux
field() { edit "$1" cluster/shop.yaml "s|interval: 10m|&, $2|" "$3" "${4:--}"; }
edit "flux: an applier with the apiVersion of kustomize is unknown" cluster/shop.yaml 's|toolkit.fluxcd.io/v1|config.k8s.io/v1beta1|' 1 '^unknown .*apiVersion'
edit "flux: a new interval passes" cluster/shop.yaml 's/10m/1h/; s/prune: true/prune: false/' 0 '^Nothing to do'
field "flux: checks, dependencies and foreign labels pass" 'wait: true, timeout: 1m, dependsOn: [{name: a}], commonMetadata: {labels: {a: b}}' 0
field "flux: a patch of another kind passes" "$(patch 'kind: Deployment')" 0
field "flux: variables that nothing uses pass" 'postBuild: {substitute: {A: b}}' 0
for value in "$(patch 'kind: KafkaTopic')" 'namePrefix: a-' 'components: [../c]' 'force: true' 'kubeConfig: {secretRef: {name: a}}' \
        'commonMetadata: {annotations: {strimzi.io/managed: "false"}}' 'future: 1' \
        'commonMetadata: {annotations: {kustomize.toolkit.fluxcd.io/force: enabled}}'; do
        field "flux: ${value%%:*} is unknown" "$value" 1 "^unknown .*${value%%:*}"
done
echo '--- {apiVersion: source.toolkit.fluxcd.io/v1, kind: GitRepository, metadata: {name: git}, spec: {url: "https://a/b", ref: {branch: main}}}' >>old/root.yaml
edit "flux: another repository is unknown" root.yaml 's|a/b|a/c|' 1 '^unknown .*changes GitRepository/default/git'
edit "flux: so are files that the source leaves out" root.yaml 's|url: |ignore: /apps/shop, &|' 1 '^unknown .*changes GitRepository/default/git'
edit "flux: another way to that repository passes" root.yaml 's|url: "https://a/b|interval: 1m, secretRef: {name: a}, url: "ssh://git@a/b.git|' 0 -
edit "flux: another branch is unknown" root.yaml 's/main/next/' 1 '^unknown .*changes GitRepository/default/git'
for name in dev prod; do mkdir old/$name && echo "{resources: [../apps/shop], namePrefix: $name-}" >old/$name/kustomization.yaml; done
sed -i 's|apps/shop|prod|' old/cluster/shop.yaml
edit "flux: a path to another overlay is unknown" cluster/shop.yaml 's/prod/dev/' 1 '^unknown +the field path of'
repository flux 's/10Gi/"${SIZE}"/'
field "flux: a first variable is unknown, because it empties all other placeholders" 'postBuild: {substitute: {A: b}}' 1 '^unknown +the field postBuild'
flux shop apps/shop 'postBuild: {substitute: {SIZE: 5Gi, SIZES: 1}}' >old/cluster/shop.yaml
data ConfigMap settings a | sed 's/{a: a}/{SIZE: 5Gi, COLOR: red}/' >old/settings.yaml
edit "flux: another value of a variable is unknown" cluster/shop.yaml 's/5Gi/1Gi/' 1 '^unknown +the field postBuild'
edit "flux: also in a ConfigMap" settings.yaml 's/5Gi/1Gi/' 1 '^unknown .*settings, which has the value of a variable'
edit "flux: another variable passes" cluster/shop.yaml 's/SIZES: 1/SIZES: 2/' 0 -
edit "flux: also in a ConfigMap, another passes" settings.yaml 's/red/blue/' 0 -
sed -i 's/"${SIZE}"/10Gi/' old/apps/shop/kafka.yaml
edit "flux: with postBuild, a first placeholder passes" apps/shop/t.yaml "\$a$(topic u 'partitions: "${N}"')" 0 '^create +topic u'
edit "flux: so does one in a ConfigMap or Secret" settings.yaml "\$a$(data ConfigMap '"${APP}-a"' b)\n$(data Secret b '"${KEY}"')" 0 '^create +ConfigMap app-a'
sed -i 's/86400000/"${KEEP}"/' old/apps/shop/t.yaml
edit "flux: a variable in an option gets no warning" cluster/web.yaml s/10m/1h/ 0 '^Nothing to do' 'KEEP'
edit "flux: nor in an edited topic" apps/shop/t.yaml 's/partitions: 3/partitions: 4/' 0 '^update' 'KEEP|placeholder'
edit "flux: without postBuild, it gets one" cluster/shop.yaml 's/postBuild.*}}}}/}}/' 1 '^warning .*KEEP'
repository flux && mkdir old/apps/shop/more && echo 'resources: []' >old/apps/shop/more/kustomization.yaml
again && mv new/apps/shop/{,more/}t.yaml
verdict "flux: a move to a subfolder that does not list the file is unknown" "$(gives 1 '^unknown .*KafkaTopic/default/t' -)"
repository argo
argo_edit() { edit "$1" cluster/shop.yaml "$2" "$3" "${4:--}"; }
argo_edit "argo: a project and a sync policy pass" 's/project: default/project: a, syncPolicy: {automated: {selfHeal: true}, syncOptions: [ServerSideApply=true]}/' 0
argo_edit "argo: other spellings pass" "s|name: in-cluster|server: 'https://kubernetes.default.svc'|; s|'https://git.example/a.git'|'git@git.example:a'|; s/, targetRevision: HEAD//" 0
argo_edit "argo: a chart beside the path passes" 's/source: \(.*\)}}$/sources: [\1, {chart: a, targetRevision: 1.0.0}]}}/' 0
argo_edit "argo: pruning is unknown" 's/project: default/syncPolicy: {automated: {prune: true}}/' 1 '^unknown .*gets prune'
argo_edit "argo: replacing is unknown" 's/project: default/syncPolicy: {syncOptions: [Replace=true]}/' 1 '^unknown .*gets Replace'
argo_edit "argo: another revision is unknown" 's/HEAD/v1/' 1 '^unknown .*targetRevision'
argo_edit "argo: another cluster is unknown" 's/in-cluster/far/' 1 '^unknown .*destination'
argo_edit "argo: an excluded file is unknown" 's/HEAD/&, directory: {exclude: t.yaml}/' 1 '^unknown .*directory'
argo_edit "argo: a patch is unknown" "s|HEAD|&, kustomize: {$(patch 'kind: Kafka')}|" 1 '^unknown .*patches'
for value in 'argocd.argoproj.io/hook: PreSync' 'argocd.argoproj.io/sync-options: "Force=true,Replace=true"' 'kustomize.toolkit.fluxcd.io/force: enabled'; do
        edit "a topic that gets $value is unknown" apps/shop/t.yaml "s|labels:|annotations: {$value}, &|" 1 '^unknown .*create it again'
done
edit "another sync option of a topic passes" apps/shop/t.yaml 's|labels:|annotations: {argocd.argoproj.io/sync-options: Prune=false}, &|' 0 -
moved() { # DIRECTORY-FIELDS NEW-FILE CODE
        repository argo && sed -i "s/HEAD/&, directory: {$1}/" old/cluster/shop.yaml && again
        mkdir new/apps/shop/more && mv new/apps/shop/t.yaml "new/apps/shop/$2"
        verdict "argo: with {$1}, a move to $2 gives $3" "$(gives "$3" 'Nothing to do|the move of KafkaTopic/default/t ' -)"
}
moved '' more/t.yaml 1
moved '' topic.yaml 0
moved '' t.json 1
moved 'exclude: "*-old.yaml"' t-old.yaml 1
moved 'include: "{kafka,t*}.yaml"' orders.yaml 1
set_of() { argo set "'$1'" | sed "s|Application|&Set|; s|spec: \(.*\)}\$|spec: {generators: [$2], template: {spec: \1}}}|" >old/cluster/shop.yaml; }
set_of 'apps/{{ .app }}' '{list: {elements: [{app: shop}, {app: web}]}}'
argo_edit "argo: a set that loses our element is unknown" 's/{app: shop}, //' 1 '^unknown .*ApplicationSet.* no longer applies'
argo_edit "argo: one that loses another passes" 's/, {app: web}//' 0
sed -i 's/generators:/syncPolicy: {applicationsSync: create-update}, &/' old/cluster/shop.yaml
argo_edit "argo: a set that may now delete applications is unknown" 's/create-update/sync/' 1 '^unknown .*gets applicationsSync'
set_of '{{path}}' '{git: {directories: [{path: "apps/*"}]}}'
argo_edit "argo: a set that excludes our folder is unknown" 's|"apps/\*"}|&, {path: apps/shop, exclude: true}|' 1 '^unknown .*generators'
argo_edit "argo: one that excludes another passes" 's|"apps/\*"}|&, {path: apps/web, exclude: true}|' 0

set_of '{{ .folder }}' '{git: {files: [{path: "envs/**/config.json"}]}}'
for name in shop web; do mkdir -p old/envs/$name && echo "{\"folder\": \"apps/$name\", \"ns\": \"a\"}" >old/envs/$name/config.json; done
edit "argo: an edit of the generator's file is unknown" envs/shop/config.json 's/"a"/"b"/' 1 '^unknown .*generators'
edit "argo: that of another application passes" envs/web/config.json 's/"a"/"b"/' 0 -
set_of 'apps/{{ .app }}' '{merge: {mergeKeys: [app], generators: [{list: {elements: [{app: shop}]}}, {list: {elements: []}}]}}'
argo_edit "argo: an element that overrides ours is unknown" 's/elements: \[]/elements: [{app: shop, ns: b}]/' 1 '^unknown .*override'
set_of apps/web '{clusters: {template: {spec: {source: {path: apps/shop}}}}}'
argo_edit "argo: a generator's own path is followed" d 1 'no longer applies Kafka'
argo_edit "argo: another syntax of the template is unknown" 's/generators:/goTemplate: true, &/' 1 '^unknown .*goTemplate'

add() { # NAME FILE TEXT CODE [PATTERN]
        again && mkdir -p "new/$(dirname "$2")" && printf '%s\n' "$3" >>"new/$2"
        verdict "$1" "$(gives "$4" "${5:--}" -)"
}
object() { echo "--- {apiVersion: ${4:-v1}, kind: $1, metadata: {name: $2}, ${3:-}}"; }

# Files without objects.
repository argo
for file in .sourceignore apps/.sourceignore apps/shop/{.argocd-source.yaml,Chart.yaml,main.jsonnet,future.conf}; do
        add "a new $file is unknown" $file 'a: b' 1 "^unknown +the edit of $file"
done
add "so is a kustomization under its third name" apps/shop/Kustomization 'resources: [kafka.yaml]' 1 'no longer includes KafkaTopic'
for file in README.md apps/shop/{NOTES.md,flow.png,.gitignore,secret.env.example,smoke.sh} apps/web/{values.yaml,.sourceignore} .github/workflows/lint.yml; do
        add "a new $file passes" $file 'a: b' 0 '^Nothing to do'
done
add "another program's broken values pass" apps/web/values.yaml 'a: [' 0
printf '%s\n' 'kubectl apply -f apps/web' 'kubectl apply -f apps/shop --prune' >old/deploy.sh
edit "a script that prunes is unknown" deploy.sh 's|shop|shop/kafka.yaml|' 1 '^unknown .*deploy.sh'
edit "a further command that only applies passes" deploy.sh '$akubectl apply -f apps/more' 0 -
rm old/deploy.sh && mkdir old/apps/shop/.more && topic hidden '' >old/apps/shop/.more/t.yaml
edit "a topic that leaves a hidden folder is unknown" apps/shop/.more/t.yaml d 1 '^unknown .*\.more/t.yaml'
edit "a comment for Argo CD in the file of an applier is unknown" cluster/shop.yaml '1i# +argocd:skip-file-rendering' 1 '^unknown +the comment'
edit "another comment passes" cluster/shop.yaml '1i# Argo CD applies this' 0 -
for value in 'argocd.argoproj.io/future: a' 'helm.sh/hook: pre-install' 'kustomize.toolkit.fluxcd.io/ssa: Ignore'; do
        edit "a topic that gets $value is unknown" apps/shop/t.yaml "s|labels:|annotations: {$value}, &|" 1 "^unknown .*${value%:*}"
done
edit "an owner is unknown" apps/shop/t.yaml 's|labels:|ownerReferences: [{apiVersion: v1, kind: Pod, name: a, uid: b}], &|' 1 '^unknown .*ownerReferences'
edit "a sync wave and a team pass" apps/shop/t.yaml 's|labels: {|annotations: {argocd.argoproj.io/sync-wave: "1"}, &team: a, |' 0 -
echo '{resources: [kafka.yaml, t.yaml], patches: [{target: {labelSelector: team=a}, patch: "{kind: A, metadata: {name: a}, $patch: delete}"}]}' >old/apps/shop/kustomization.yaml
edit "a label that a patch selects is unknown" apps/shop/t.yaml 's|labels: {|&team: a, |' 1 '^unknown .*metadata team'

# Templates.
repository argo && mkdir -p old/{topics,root}/templates
for chart in topics root; do echo "{apiVersion: v2, name: $chart}" >old/$chart/Chart.yaml && echo 'names: [a, b]' >old/$chart/values.yaml; done
{ echo '{{- range .Values.names }}' && topic '{{ . }}' ''; } >old/topics/templates/all.yaml
{ echo '{{- range .Values.names }}' && argo '{{ . }}' 'apps/{{ . }}'; } >old/root/templates/all.yaml
edit "an unchanged chart with our resources stops no other edit" apps/shop/t.yaml 's/: 3/: 6/' 0 '^update'
for chart in topics root; do
        edit "the values of the chart $chart are unknown" $chart/values.yaml 's/, b//' 1 "^unknown .*$chart/values.yaml"
        edit "so is its template" $chart/templates/all.yaml 's/names/none/' 1 "^unknown .*$chart/templates/all.yaml"
done
printf '%s\n' 'syncOptions:' '- Prune=false' >>old/root/templates/all.yaml
edit "a harmless line in the template of an Application passes" root/templates/all.yaml '$a- CreateNamespace=true\nfinalizers:' 0 -
edit "a line that replaces resources is unknown" root/templates/all.yaml '$a- Replace=true' 1 '^unknown .*all.yaml'
edit "so is the end of Prune=false" root/templates/all.yaml '$d' 1 '^unknown .*all.yaml'
add "values outside a chart may be for it" envs/prod-values.yaml 'names: []' 1 'prod-values.yaml'
mkdir old/all && echo '{apiVersion: v2, name: all, dependencies: [{name: topics, repository: "file://../topics"}]}' >old/all/Chart.yaml
edit "a chart that no longer includes it is unknown" all/Chart.yaml 's/\[.*]/[]/' 1 '^unknown .*all/Chart.yaml'
rm -r old/all old/root && topic a '' >old/topics/templates/all.yaml
edit "values cannot change a resource without a placeholder" topics/values.yaml 's/, b//' 0 -
object HelmRelease extra "spec: {chart: {spec: {chart: raw}}, values: {resources: [$(topic x '' | cut -c5-)]}}" helm.toolkit.fluxcd.io/v2 >old/x.yaml
edit "a resource in the values of a release is unknown" x.yaml 's/name: x/name: y/' 1 '^unknown .*may produce resources'
object ResourceSet apps "spec: {resources: [$(flux more ./apps/shop | cut -c5-)]}" fluxcd.controlplane.io/v1 >old/x.yaml
edit "so is an applier inside another object" x.yaml 's/: one/: two/' 1 '^unknown .*ResourceSet'
sed -i 's|apps/shop|apps/web|' old/x.yaml
edit "but not that of another application" x.yaml 's/: one/: two/' 0 -
echo 'helmCharts: [{name: web, repo: "https://charts.example", version: 1.0.0}, {name: topics}]' >old/kustomization.yaml
edit "another program's chart in a kustomization passes" kustomization.yaml s/1.0.0/1.1.0/ 0 -
edit "the removal of ours is unknown" kustomization.yaml 's/, {name: topics}//' 1 '^unknown .*the chart topics'
rm old/kustomization.yaml
object HelmRelease operator 'spec: {chart: {spec: {chart: strimzi-kafka-operator, version: 1.0.0}}}' helm.toolkit.fluxcd.io/v2 >old/x.yaml
edit "another release of the operator passes" x.yaml s/1.0.0/1.1.0/ 0 -
edit "its removal is unknown" x.yaml d 1 '^unknown .*CRDs'

# The objects of other programs.
repository flux
{ object Namespace one; object CustomResourceDefinition a.example.org '' apiextensions.k8s.io/v1; object PersistentVolumeClaim data-0; object Service web; } >old/apps/web/x.yaml
for kind in Namespace CustomResourceDefinition PersistentVolumeClaim; do
        edit "a removed $kind is unknown" apps/web/x.yaml "/$kind/d" 1 "^unknown +the edit removes $kind"
done
edit "a removed Service passes" apps/web/x.yaml /Service/d 0 -
edit "so does a label of the Namespace" apps/web/x.yaml 's/name: one/&, labels: {a: b}/' 0 -
add "our Namespace that is no longer listed is unknown" apps/web/kustomization.yaml 'resources: [web.yaml]' 1 'no longer includes Namespace/one'
edit "so is the removal of its applier" cluster/web.yaml d 1 'no longer applies Namespace/one'

# Secrets and ConfigMaps.
repository flux '$a\    metricsConfig: {type: jmxPrometheusExporter, valueFrom: {configMapKeyRef: {name: rules, key: a}}}'
resource KafkaConnector c 'class: a.B, config: {password: "${secrets:default/db:a}"}' >old/apps/shop/c.yaml
{ data Secret db YQ==; data Secret spare YQ==; } >old/apps/shop/x.yaml
edit "a changed Secret of a config provider is unknown" apps/shop/x.yaml '1s/YQ/Yg/' 1 '^unknown .*Secret/default/db'
mapfile -t accept < <(codes)
edit "its code does not depend on the value" apps/shop/x.yaml '1s/YQ/Yw/' 0 '^accepted' - "${accept[@]}"
edit "so is its removal" apps/shop/x.yaml 1d 1 '^unknown .*removes Secret/default/db'
edit "a Secret that nothing reads goes freely" apps/shop/x.yaml 2d 0 -
for producer in "$(data Secret db '"ENC[a]"' ', sops: {version: 3}')" "$(object SealedSecret db 'spec: {encryptedData: {a: b}}' bitnami.com/v1alpha1)" \
        "$(object ExternalSecret other 'spec: {target: {name: db}}' external-secrets.io/v1)"; do
        echo "$producer" >old/apps/shop/x.yaml
        edit "the removal of what makes it is unknown: ${producer:17:40}" apps/shop/x.yaml d 1 '^unknown .*still reads'
done
echo 'rules: []' | tee old/apps/shop/{rules,board}.txt >/dev/null
printf '%s\n' 'resources: [kafka.yaml, t.yaml]' 'generatorOptions: {disableNameSuffixHash: true}' 'configMapGenerator:' '- {name: rules, files: [a=rules.txt]}' \
        '- {name: board, files: [board.txt]}' >old/apps/shop/kustomization.yaml
edit "the file of a generator in use is unknown" apps/shop/rules.txt 's/rules/more/' 1 '^unknown .*ConfigMap/default/rules'
edit "so is a suffix for its name" apps/shop/kustomization.yaml /Options/d 1 '^unknown .*ConfigMap/default/rules'
edit "another generator goes freely" apps/shop/kustomization.yaml /board/d 0 -
repository argo
data Secret prod YQ== | sed 's|name: prod|&, labels: {argocd.argoproj.io/secret-type: cluster, env: a}|' >old/cluster/x.yaml
edit "a cluster of Argo CD with another label is unknown" cluster/x.yaml 's/env: a/env: b/' 1 '^unknown .*Secret/default/prod'

# References that Flux takes for variables.
repository flux && flux shop apps/shop 'postBuild: {substituteFrom: [{kind: ConfigMap, name: settings}]}' >old/cluster/shop.yaml
data ConfigMap settings a >old/settings.yaml
edit "the removal of Flux's variables is unknown" settings.yaml d 1 '^unknown .*removes ConfigMap/default/settings'
connector() { resource KafkaConnector c "class: a.B, config: {a: '$1'}"; }
for text in '${env:PASSWORD}' '${topic}' '${a.b}'; do
        add "Flux would empty $text" apps/shop/t.yaml "$(connector "$text")" 1 '^unknown .*postBuild'
done
for text in '$${env:PASSWORD}' '${HOST}' '${HOST:-a}'; do add "$text passes" apps/shop/t.yaml "$(connector "$text")" 0; done
add "so does a resource that opts out" apps/shop/t.yaml \
        "$(connector '${env:A}' | sed 's|labels:|annotations: {kustomize.toolkit.fluxcd.io/substitute: disabled}, &|')" 0
connector '${env:A}' >old/apps/shop/c.yaml
edit "an old reference is a warning" apps/shop/t.yaml 's/: 3/: 6/' 0 '^warning .*postBuild takes'
begin '$a\    authorization: {type: simple}' && flux shop ./ 'postBuild: {substitute: {A: b}}' >old/flux.yaml
edit "an escaped reference in a cluster is one of a provider" kafka.yaml 's/config: {/&log.retention.ms: "$${strimzienv:R}", /' 1 '^unknown .*provider' '^error'
