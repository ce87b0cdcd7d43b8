{{- if .Values.flowSchema.enabled }}
# A request keeps its seat in the API server while it waits for the webhook. So the calls that the webhook needs for its answer get seats
# of their own, and lend none: lent seats come back only after ten seconds.
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: PriorityLevelConfiguration
metadata:
  name: portcullis
  labels: {{- include "portcullis.labels" . | nindent 4 }}
spec:
  type: Limited
  limited:
    nominalConcurrencyShares: 20
    lendablePercent: 0
    limitResponse:
      type: Queue
      queuing: {queues: 64, handSize: 6, queueLengthLimit: 50}
---
# Writes that pass the webhook, such as those of the controllers, must stay out: they would hold these seats while they wait for it.
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata:
  name: portcullis
  labels: {{- include "portcullis.labels" . | nindent 4 }}
spec:
  priorityLevelConfiguration: {name: portcullis}
  matchingPrecedence: 850 # before the built-in schemas for service accounts
  distinguisherMethod: {type: ByNamespace}
  rules:
    - subjects: [{kind: ServiceAccount, serviceAccount: {name: portcullis, namespace: {{ .Release.Namespace | quote }}}}]
      nonResourceRules:
        - {verbs: [get], nonResourceURLs: ["*"]}
      # Each rule names namespaces. Otherwise the API server returns `namespaces: null`, which Argo CD takes for drift.
      resourceRules:
        - {verbs: [get, list, watch], apiGroups: ["*"], resources: ["*"], namespaces: ["*"], clusterScope: true}
        # Access reviews, which store nothing.
        - {verbs: [create], apiGroups: [authorization.k8s.io], resources: ["*"], namespaces: ["*"], clusterScope: true}
        - {verbs: [create], apiGroups: [authentication.k8s.io], resources: [selfsubjectreviews], namespaces: ["*"], clusterScope: true}
        # The journal, the certificate, the Leases and the webhook configurations. No policy is asked about these.
        - {verbs: ["*"], apiGroups: ["", coordination.k8s.io], resources: [secrets, leases], namespaces: [{{ .Release.Namespace | quote }}]}
        - verbs: ["*"]
          apiGroups: [admissionregistration.k8s.io]
          resources: [validatingwebhookconfigurations, mutatingwebhookconfigurations]
          namespaces: ["*"]
          clusterScope: true
{{- end }}
