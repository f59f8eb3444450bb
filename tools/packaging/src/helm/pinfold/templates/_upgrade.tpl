{{/* Refuses the changes that a rolling restart cannot make. */}}
{{- define "pinfold.checkUpgrade" -}}
{{- $name := include "pinfold.name" . }}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- with dig "data" "zoo.cfg" "" (lookup "v1" "ConfigMap" .Release.Namespace $name) }}
  {{- $members := len (regexFindAll "(?m)^server\\." . -1) }}
  {{- if ne $members (int $.Values.members) }}
    {{- fail (printf "The ensemble has %d members, and an upgrade cannot change that to %d. Set members=%d, or first follow \"Change the number of members\" in docs/operations/containers.md. %s" $members (int $.Values.members) $members (include "pinfold.howToSet" (printf "members=%d" $members))) }}
  {{- end }}
  {{- if and (dig "spec" "replicas" 0 $set) (eq (regexMatch "(?m)^sslQuorum=true" .) (empty $.Values.tlsSecret)) }}
    {{- fail (printf "Members with and without TLS cannot talk to each other. To turn TLS on or off, first stop all members with: kubectl scale --namespace %s statefulset %s --replicas=0" $.Release.Namespace $name) }}
  {{- end }}
{{- end }}
{{- $strategy := include "pinfold.updateStrategies" . | fromYamlArray | last }}
{{- if and $set (ne (get $strategy "type") "OnDelete") }}
  {{- /* A healthy ensemble needs no permission to read pods. Unlike the StatefulSet, the budget does not count a terminating pod. */}}
  {{- $budget := lookup "policy/v1" "PodDisruptionBudget" .Release.Namespace $name }}
  {{- if lt (dig "status" "currentHealthy" 0 $budget | int64) (max .Values.members $set.spec.replicas) }}
    {{- include "pinfold.checkMajority" (list . $set $strategy) }}
  {{- end }}
{{- end }}
{{- end }}

{{/*
The update strategies with which the StatefulSet is applied, one after the other. There is normally only one.

OnDelete does not allow the field rollingUpdate, which Kubernetes adds by default, and server-side apply clears only fields that it has
set before. The chart therefore sets the defaults explicitly. If an older chart has left one of them without an owner, the switch to
OnDelete first sets them, with a partition that restarts no pod.

A strategy that the operator has patched in is repeated, because Helm would otherwise reset it. A field manager has made such a patch if it
owns a part of the strategy but not the selector, which belongs to the tool that installs the chart.

Without a cluster, as in "helm template", the chart cannot see a patch, and so sets only OnDelete. Every lookup is then empty, whereas
a cluster answers with a list even if it has no items.
*/}}
{{- define "pinfold.updateStrategies" -}}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "pinfold.name" .) }}
{{- $live := dig "spec" "updateStrategy" dict $set }}
{{- $unowned := keys (dig "rollingUpdate" dict $live) }}
{{- $isPatched := false }}
{{- range dig "metadata" "managedFields" list $set }}
  {{- $owned := dig "fieldsV1" "f:spec" dict . }}
  {{- range keys (dig "f:updateStrategy" "f:rollingUpdate" dict $owned) }}{{ $unowned = without $unowned (trimPrefix "f:" .) }}{{ end }}
  {{- if and (hasKey $owned "f:updateStrategy") (not (hasKey $owned "f:selector")) }}{{ $isPatched = true }}{{ end }}
{{- end }}
{{- $wanted := .Values.updateStrategy | default "" }}
{{- if eq $wanted "OnDelete" }}
  {{- if $unowned }}
- {type: RollingUpdate, rollingUpdate: {partition: {{ .Values.members }}, maxUnavailable: 1}}
  {{- end }}
- {type: OnDelete, rollingUpdate: null}
{{- else if and $isPatched (has $wanted (list "" $live.type)) }}
- {{ toJson $live }}
{{- else if or $set (lookup "apps/v1" "StatefulSet" .Release.Namespace "") }}
- {type: RollingUpdate, rollingUpdate: {partition: 0, maxUnavailable: 1}}
{{- else }}
- {}
{{- end }}
{{- end }}

{{/*
Refuses to restart a member that the majority needs. The StatefulSet controller goes from the highest pod to the lowest, restarts
each outdated one, and waits at each unready one. Once that pod is ready, the ensemble can spare a member again. So only the ready pods
above the highest unready one are at risk, and only if the ready pods are a bare majority.
*/}}
{{- define "pinfold.checkMajority" -}}
{{- $root := index . 0 }}
{{- $set := index . 1 }}
{{- $members := int $root.Values.members }}
{{- /* A partition spares the pods below it. */}}
{{- $partition := dig "rollingUpdate" "partition" 0 (index . 2) | int }}
{{- $unready := list }}
{{- $atRisk := list }}
{{- range until $members }}
  {{- $name := printf "%s-%d" $set.metadata.name . }}
  {{- $pod := lookup "v1" "Pod" $root.Release.Namespace $name }}
  {{- $isReady := false }}
  {{- range dig "status" "conditions" list $pod }}
    {{- $isReady = or $isReady (and (eq .type "Ready") (eq .status "True")) }}
  {{- end }}
  {{- if and $isReady (eq $pod.status.phase "Running") (not $pod.metadata.deletionTimestamp) }}
    {{- if ge . $partition }}{{ $atRisk = prepend $atRisk $pod }}{{ end }}
  {{- else }}
    {{- $unready = append $unready $name }}
    {{- $atRisk = list }}
  {{- end }}
{{- end }}
{{- if eq (len $unready) (div $members 2) }}
  {{- range $atRisk }}
    {{- if include "pinfold.isOutdated" (list $root $set .) }}
      {{- fail (printf "This upgrade would restart %s, and the ensemble would lose its majority, because these pods are not ready: %s. Wait until they are ready, or repair them. If the upgrade is the repair, run it with updateStrategy=OnDelete, and delete the unready pods first. If the upgrade does not change the pods, another tool has changed their template; then run it with updateStrategy=OnDelete, and delete no pod. %s See \"Upgrades\" in docs/operations/containers.md." .metadata.name (join ", " $unready) (include "pinfold.howToSet" "updateStrategy=OnDelete")) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}

{{/* Not empty if the template of a pod's revision differs from the new one by more than what Kubernetes adds. */}}
{{- define "pinfold.isOutdated" -}}
{{- $root := index . 0 }}
{{- $set := index . 1 }}
{{- $running := $set.spec.template }}
{{- with dig "metadata" "labels" "controller-revision-hash" "" (index . 2) }}
  {{- $running = dig "data" "spec" "template" $running (lookup "apps/v1" "ControllerRevision" $root.Release.Namespace .) }}
{{- end }}
{{- $added := list `\$patch=.*` `creationTimestamp=null` `kubectl.kubernetes.io/restartedAt=.*` `dnsPolicy="ClusterFirst"`
    `restartPolicy="Always"` `schedulerName="default-scheduler"` `terminationMessage(Path|Policy)=.*` `protocol="TCP"`
    `(timeoutSeconds|successThreshold)=1` `periodSeconds=10` `failureThreshold=3` `defaultMode=420` `apiVersion="v1"` `divisor="0"`
    `(key|value|effect)=""` }}
{{- if not $root.Values.imagePullPolicy }}
  {{- /* A policy that somebody has set returns to the image's default. One that Kubernetes has chosen stays. */}}
  {{- $default := ternary "Always" "IfNotPresent" (regexMatch "^[^:]*(:latest(@.*)?)?$" (base (include "pinfold.image" $root))) }}
  {{- $isSet := contains "f:imagePullPolicy" (toJson $set.metadata.managedFields) }}
  {{- $added = append $added (printf `imagePullPolicy="%s"` (ternary $default ".*" $isSet)) }}
{{- end }}
{{- $fields := list }}
{{- range list $running (include "pinfold.pod" $root | fromYaml) }}
  {{- $fields = append $fields (regexReplaceAll (printf `(?m)^.* (%s)\n` (join "|" $added)) (include "pinfold.fields" (list "" .)) "") }}
{{- end }}
{{- if ne (first $fields) (last $fields) }}outdated{{ end }}
{{- end }}

{{/* Prints a line "PATH=VALUE" for each scalar in a value. Kubernetes rewrites quantities, such as 0.5 to 500m, so they become numbers. */}}
{{- define "pinfold.fields" -}}
{{- $path := first . }}
{{- $value := last . }}
{{- if or (kindIs "map" $value) (kindIs "slice" $value) }}
  {{- range $key, $part := $value }}
    {{- include "pinfold.fields" (list (printf "%s %v" $path $key) $part) }}
  {{- end }}
{{- else if regexMatch " resources (limits|requests) " $path }}
  {{- $units := dict "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 }}
  {{- $unit := regexFind "[a-zA-Z]*$" (toString $value) }}
  {{- printf "%s=%.3f\n" $path (mulf (trimSuffix $unit (toString $value)) (get $units $unit | default 1)) }}
{{- else }}
  {{- printf "%s=%s\n" $path (toJson $value) }}
{{- end }}
{{- end }}

{{/*
The namespaces besides the release's own that may reach the client port, as a JSON array; "*" stands for all clients.

Without the value, the port is open only if it needs a certificate. The chart refuses an upgrade that would lock out clients that the
live policy admits. Without a cluster it cannot tell such an upgrade from an installation, and so refuses both.
*/}}
{{- define "pinfold.clientNamespaces" -}}
{{- $name := include "pinfold.name" . }}
{{- if not (kindIs "invalid" .Values.clientNamespaces) }}
  {{- compact .Values.clientNamespaces | toJson }}
{{- else if .Values.tlsSecret }}
  {{- list "*" | toJson }}
{{- else if not (lookup "apps/v1" "StatefulSet" .Release.Namespace "") }}
  {{- fail "The chart cannot read the cluster, and so does not know which clients connect. Add clientNamespaces to your values: [] admits only the release's namespace, [a, b] also admits those namespaces, and [\"*\"] admits all clients. Pods with hostNetwork usually need the last." }}
{{- else }}
  {{- $policy := lookup "networking.k8s.io/v1" "NetworkPolicy" .Release.Namespace $name }}
  {{- $admitsOthers := and (not $policy) (lookup "apps/v1" "StatefulSet" .Release.Namespace $name) }}
  {{- range dig "spec" "ingress" list $policy }}
    {{- if and (or (not .ports) (regexMatch `"port":2[12]81\b` (toJson .ports))) (ne (toJson .from) `[{"podSelector":{}}]`) }}
      {{- $admitsOthers = true }}
    {{- end }}
  {{- end }}
  {{- if $admitsOthers }}
    {{- fail (printf "Clients outside the namespace %s can connect now, and this upgrade would lock them out. List their namespaces in the value clientNamespaces. %s To admit no others, use '{}'. To admit all clients, use '{*}', which pods with hostNetwork and clients outside the cluster usually need." .Release.Namespace (include "pinfold.howToSet" "clientNamespaces={a,b}")) }}
  {{- end }}
  {{- list | toJson }}
{{- end }}
{{- end }}
