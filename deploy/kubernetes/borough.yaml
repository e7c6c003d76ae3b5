# Three nodes of Borough, each with a volume of its own. docs/operating/kubernetes.md says what to change.
# To install it into the current namespace:
#
#   deploy/kubernetes/secret.sh ~/borough-secrets
#   kubectl apply -f deploy/kubernetes/borough.yaml

# Gives each node a lasting name, such as borough-0.borough-nodes, by which the others find it at any address.
apiVersion: v1
kind: Service
metadata:
  name: borough-nodes
  labels: {app.kubernetes.io/name: borough}
spec:
  clusterIP: None
  # A node is ready once it is in the cluster, and gets into the cluster only when the others find it.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: borough}
  ports:
    - {name: cluster, port: 7001}
    - {name: raft, port: 7003}
    - {name: http, port: 8080}
---
# The address of the gateways, for pods with the label borough-client=true: https://borough:8080
apiVersion: v1
kind: Service
metadata:
  name: borough
  labels: {app.kubernetes.io/name: borough}
spec:
  selector: {app.kubernetes.io/name: borough}
  ports:
    - {name: http, port: 8080}
---
# A second barrier beside certificates and tokens: only nodes reach nodes, and only labelled pods reach the gateways.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: borough
  labels: {app.kubernetes.io/name: borough}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: borough}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {app.kubernetes.io/name: borough}
    - from:
        - podSelector:
            matchLabels: {borough-client: "true"}
      ports:
        - {port: 8080}
---
# When machines are drained, one node at a time: two of three are the majority that a shard needs.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: borough
  labels: {app.kubernetes.io/name: borough}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: borough}
---
# The files in /etc/borough: options of the nodes, and settings of Java.
apiVersion: v1
kind: ConfigMap
metadata:
  name: borough
  labels: {app.kubernetes.io/name: borough}
data:
  # An hour: a node that waits for the others must not end meanwhile, because Kubernetes starts a container that has
  # ended several times only after minutes, and then the nodes could miss each other.
  borough.json: |
    {
      "startTimeoutMs": 3600000
    }
  # Java remembers an address for 30 s and an unknown name for 10 s, but a pod that was replaced has another address.
  # These are security properties: a system property would lose against the JDK's own file.
  java.security: |
    networkaddress.cache.ttl=5
    networkaddress.cache.negative.ttl=1
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: borough
  labels: {app.kubernetes.io/name: borough}
spec:
  serviceName: borough-nodes
  replicas: 3
  # All at once: no node of a new cluster, and none of a stopped one, is ready before a majority runs.
  podManagementPolicy: Parallel
  # A replaced node is ready only when it has caught up, and the next one is stopped after that. This adds time for its
  # JVM to warm up; with Parallel, versions of Kubernetes before 1.34 ignore it in an update.
  minReadySeconds: 15
  selector:
    matchLabels: {app.kubernetes.io/name: borough}
  template:
    metadata:
      labels: {app.kubernetes.io/name: borough}
    spec:
      # Longer than preStop and the time that a node takes to finish requests and to hand over its leaderships.
      terminationGracePeriodSeconds: 60
      # The variables that Kubernetes makes of services have names like those of the flags.
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        # Lets the node's user make its folder in the volume, and read the Secret.
        fsGroup: 10001
        # Otherwise each start would open the node's private files to the group.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app.kubernetes.io/name: borough}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: borough}
      containers:
        - name: borough
          # Give each version its own tag. Without one, every start pulls whatever is the latest.
          image: borough:0.1.0-SNAPSHOT
          args: [node]
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - name: BOROUGH_HOST
              value: $(POD_IP)
            - name: BOROUGH_ADVERTISED_HOST
              value: $(POD_NAME).borough-nodes
            # The nodes that found the cluster. It stays the same when there are more replicas: those join.
            - name: BOROUGH_BASE
              value: borough-0.borough-nodes:7001,borough-1.borough-nodes:7001,borough-2.borough-nodes:7001
            # Kubernetes 1.35 and newer copy this label from the machine to its pods. Without it the zone is empty.
            - name: BOROUGH_ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            - name: BOROUGH_CERTIFICATES
              value: /etc/borough-secret
            - name: BOROUGH_TOKENS
              value: /etc/borough-secret/tokens
            # The event bus would open Hazelcast's port, which certificates do not protect.
            - name: BOROUGH_TRANSPORT
              value: sockets
            - name: BOROUGH_PORT
              value: "7001"
            # Unsets the image's variable, because sockets have no such port.
            - name: BOROUGH_BUS_PORT
              value: ""
            - name: BOROUGH_RAFT_PORT
              value: "7003"
            - name: BOROUGH_HTTP_PORT
              value: "8080"
            # What clients call the gateways. A client with a certificate and no token is refused under other names.
            - name: BOROUGH_HTTP_HOSTS
              value: borough,borough.$(POD_NAMESPACE),borough.$(POD_NAMESPACE).svc,borough.$(POD_NAMESPACE).svc.cluster.local
            - name: BOROUGH_DATA
              value: /data/borough
            - name: BOROUGH_CONFIG
              value: /etc/borough/borough.json
            # For commands in the container: kubectl exec borough-0 -- borough status
            # By name, because a certificate names no address, and an IPv6 address would need brackets.
            - name: BOROUGH_URL
              value: https://$(POD_NAME).borough-nodes:8080
            # Those commands show the node's certificate, so the Secret needs no token, only the tokens' hashes.
            - name: BOROUGH_CA
              value: /etc/borough-secret/ca.pem
            - name: BOROUGH_CERT
              value: /etc/borough-secret/cert.pem
            - name: BOROUGH_KEY
              value: /etc/borough-secret/key.pem
            - name: JAVA_OPTS
              value: -Djava.security.properties=/etc/borough/java.security
          ports:
            - {name: cluster, containerPort: 7001}
            - {name: raft, containerPort: 7003}
            - {name: http, containerPort: 8080}
          # Opening large stores, and replaying their logs, takes time.
          startupProbe:
            httpGet: {path: /health/live, port: http, scheme: HTTPS}
            periodSeconds: 5
            failureThreshold: 720
          livenessProbe:
            httpGet: {path: /health/live, port: http, scheme: HTTPS}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /health/ready, port: http, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 2
          # Kubernetes takes a pod out of the service while it stops the pod, not before: serve until proxies know.
          lifecycle:
            preStop:
              exec: {command: [sleep, "10"]}
          resources:
            requests: {cpu: "1", memory: 1Gi}
            limits: {memory: 1Gi}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: options, mountPath: /etc/borough, readOnly: true}
            # The entire volume, because Kubernetes does not renew a file that is mounted by subPath.
            - {name: secret, mountPath: /etc/borough-secret, readOnly: true}
      volumes:
        - name: options
          configMap: {name: borough}
        # secret.sh makes it. No container starts while the Secret or one of these items is missing.
        - name: secret
          secret:
            secretName: borough
            # The files belong to root and to the group fsGroup.
            defaultMode: 0440
            items:
              - {key: ca.pem, path: ca.pem}
              - {key: cert.pem, path: cert.pem}
              - {key: key.pem, path: key.pem}
              - {key: tokens, path: tokens}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
