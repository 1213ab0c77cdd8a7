# What OpenShift's SecurityContextConstraints restricted-v2 assign to a pod, and what they refuse, in namespaces with the label
# scc: restricted-v2. Ranges are those of the namespace, as OpenShift notes them. As on OpenShift, no label turns them on in
# default and the system projects.
#
# With the namespace annotation scc/anyuid, accounts may also use anyuid. That has a priority, and assigns no user. A pod chooses with
# openshift.io/required-scc, as in sccadmission/admission.go of openshift/apiserver-library-go.
apiVersion: admissionregistration.k8s.io/v1beta1
kind: MutatingAdmissionPolicy
metadata:
  name: restricted-v2
spec:
  reinvocationPolicy: Never
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [CREATE]}
  variables:
  - name: user
    expression: int(namespaceObject.metadata.annotations['openshift.io/sa.scc.uid-range'].split('/')[0])
  - name: group
    expression: int(namespaceObject.metadata.annotations['openshift.io/sa.scc.supplemental-groups'].split('/')[0])
  - name: level
    expression: namespaceObject.metadata.annotations['openshift.io/sa.scc.mcs']
  - name: scc
    expression: >-
      object.metadata.?annotations[?'openshift.io/required-scc'].orValue(
      'scc/anyuid' in namespaceObject.metadata.annotations ? 'anyuid' : 'restricted-v2')
  mutations:
  - patchType: ApplyConfiguration
    applyConfiguration:
      expression: >-
        variables.scc != 'restricted-v2' ? Object{metadata: Object.metadata{annotations: {'openshift.io/scc': variables.scc}}} :
        Object{
          metadata: Object.metadata{annotations: {'openshift.io/scc': 'restricted-v2'}},
          spec: Object.spec{
            securityContext: Object.spec.securityContext{
              fsGroup: object.spec.?securityContext.?fsGroup.orValue(variables.group),
              seLinuxOptions: Object.spec.securityContext.seLinuxOptions{
                level: object.spec.?securityContext.?seLinuxOptions.?level.orValue(variables.level)}},
            containers: object.spec.containers.map(c, Object.spec.containers{
              name: c.name,
              securityContext: Object.spec.containers.securityContext{
                runAsUser: c.?securityContext.?runAsUser.orValue(
                  object.spec.?securityContext.?runAsUser.orValue(variables.user))}}),
            initContainers: object.spec.?initContainers.orValue([]).map(c, Object.spec.initContainers{
              name: c.name,
              securityContext: Object.spec.initContainers.securityContext{
                runAsUser: c.?securityContext.?runAsUser.orValue(
                  object.spec.?securityContext.?runAsUser.orValue(variables.user))}})
          }
        }
---
apiVersion: admissionregistration.k8s.io/v1beta1
kind: MutatingAdmissionPolicyBinding
metadata:
  name: restricted-v2
spec:
  policyName: restricted-v2
  matchResources:
    namespaceSelector:
      matchLabels: {scc: restricted-v2}
      matchExpressions:
      - {key: kubernetes.io/metadata.name, operator: NotIn, values: [default, kube-public, kube-system, openshift, openshift-infra, openshift-node]}
      - {key: openshift.io/run-level, operator: NotIn, values: ["0", "1"]}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: restricted-v2
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [CREATE]}
  matchConditions:
  - {name: restricted, expression: "object.metadata.?annotations[?'openshift.io/scc'].orValue('restricted-v2') == 'restricted-v2'"}
  variables:
  - name: first
    expression: int(namespaceObject.metadata.annotations['openshift.io/sa.scc.uid-range'].split('/')[0])
  - name: last
    expression: variables.first + int(namespaceObject.metadata.annotations['openshift.io/sa.scc.uid-range'].split('/')[1]) - 1
  - name: group
    expression: int(namespaceObject.metadata.annotations['openshift.io/sa.scc.supplemental-groups'].split('/')[0])
  - name: level
    expression: namespaceObject.metadata.annotations['openshift.io/sa.scc.mcs']
  - name: containers
    expression: object.spec.containers + object.spec.?initContainers.orValue([])
  validations:
  - expression: >-
      variables.containers.all(c, c.securityContext.runAsUser >= variables.first && c.securityContext.runAsUser <= variables.last)
    messageExpression: "'runAsUser must be in the range ' + string(variables.first) + '-' + string(variables.last)"
  - expression: object.spec.?securityContext.?runAsUser.orValue(variables.first) >= variables.first
    message: runAsUser of the pod must be in the range
  - expression: object.spec.securityContext.fsGroup == variables.group
    messageExpression: "'fsGroup must be ' + string(variables.group)"
  - expression: >-
      object.spec.securityContext.seLinuxOptions.level == variables.level &&
      variables.containers.all(c, c.securityContext.?seLinuxOptions.?level.orValue(variables.level) == variables.level)
    message: the SELinux level must be that of the namespace
  - expression: >-
      ![object.spec.?hostNetwork, object.spec.?hostPID, object.spec.?hostIPC].exists(host, host.orValue(false)) &&
      variables.containers.all(c, c.?ports.orValue([]).all(p, p.?hostPort.orValue(0) == 0))
    message: nothing of the host may be used
  - expression: variables.containers.all(c, !c.securityContext.?privileged.orValue(false))
    message: privileged containers are not allowed
  - expression: variables.containers.all(c, !c.securityContext.?allowPrivilegeEscalation.orValue(true))
    message: allowPrivilegeEscalation must be false
  - expression: variables.containers.all(c, c.securityContext.?capabilities.?drop.orValue([]).exists(name, name == 'ALL'))
    message: capabilities must drop ALL
  - expression: >-
      variables.containers.all(c, c.securityContext.?capabilities.?add.orValue([]).all(name, name == 'NET_BIND_SERVICE'))
    message: no capability but NET_BIND_SERVICE may be added
  - expression: >-
      variables.containers.all(c, c.securityContext.?seccompProfile.?type.orValue(
      object.spec.?securityContext.?seccompProfile.?type.orValue('')) == 'RuntimeDefault')
    message: the seccomp profile must be RuntimeDefault
  - expression: >-
      object.spec.?volumes.orValue([]).all(v, has(v.configMap) || has(v.csi) || has(v.downwardAPI) || has(v.emptyDir) ||
      has(v.ephemeral) || has(v.persistentVolumeClaim) || has(v.projected) || has(v.secret))
    message: a volume is of a type that is not allowed
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: restricted-v2
spec:
  policyName: restricted-v2
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchLabels: {scc: restricted-v2}
      matchExpressions:
      - {key: kubernetes.io/metadata.name, operator: NotIn, values: [default, kube-public, kube-system, openshift, openshift-infra, openshift-node]}
      - {key: openshift.io/run-level, operator: NotIn, values: ["0", "1"]}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: required-scc
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - {apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [CREATE, UPDATE]}
  variables:
  - name: required
    expression: object.metadata.?annotations[?'openshift.io/required-scc'].orValue('')
  validations:
  - expression: oldObject == null || variables.required == oldObject.metadata.?annotations[?'openshift.io/required-scc'].orValue('')
    reason: Forbidden
    message: "invalid change of required security context constraint annotation: openshift.io/required-scc"
  - expression: >-
      oldObject != null || variables.required in ['', 'restricted-v2'] ||
      (variables.required == 'anyuid' && 'scc/anyuid' in namespaceObject.metadata.annotations)
    reason: Forbidden
    messageExpression: >-
      'unable to validate against any security context constraint: provider "' + string(variables.required) +
      '": Forbidden: not usable by user or serviceaccount'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: required-scc
spec:
  policyName: required-scc
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchLabels: {scc: restricted-v2}
      matchExpressions:
      - {key: kubernetes.io/metadata.name, operator: NotIn, values: [default, kube-public, kube-system, openshift, openshift-infra, openshift-node]}
      - {key: openshift.io/run-level, operator: NotIn, values: ["0", "1"]}
