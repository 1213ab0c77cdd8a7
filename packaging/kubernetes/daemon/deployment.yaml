apiVersion: apps/v1
kind: Deployment
metadata:
  name: millrace
spec:
  # How many there are is not said here, so that this can be applied again when they were scaled. More of them wait for the one
  # that holds the lease: kubectl scale deployment/millrace --replicas=2
  # A new one is there, and waits, before the former one ends and lets go of the lease.
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: 0
      maxSurge: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: millrace
  template:
    metadata:
      labels:
        app.kubernetes.io/name: millrace
        # By this the network policies of clusters let it reach their nodes.
        strimzi.io/kind: cluster-operator
    spec:
      serviceAccountName: millrace
      automountServiceAccountToken: true
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
      - name: millraced
        # A placeholder: the project publishes no image.
        image: registry.invalid/millrace/millraced:0.10.0
        env:
        # It also brings the launcher into the pods of nodes.
        - name: MILLRACE_LAUNCHER_IMAGE
          value: registry.invalid/millrace/millraced:0.10.0
        args: [--config, /etc/millrace/millraced.yaml]
        ports:
        - name: http
          containerPort: 8085
        livenessProbe:
          httpGet:
            path: /healthz
            port: http
          periodSeconds: 10
          timeoutSeconds: 5
        readinessProbe:
          httpGet:
            path: /readyz
            port: http
          periodSeconds: 5
          timeoutSeconds: 5
        resources:
          requests:
            cpu: 10m
            memory: 64Mi
          limits:
            memory: 512Mi
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop: [ALL]
        volumeMounts:
        - name: settings
          mountPath: /etc/millrace/millraced.yaml
          subPath: millraced.yaml
          readOnly: true
        - name: resources
          mountPath: /etc/millrace/resources.d
          readOnly: true
        - name: run
          mountPath: /run/millrace
        - name: tmp
          mountPath: /tmp
      volumes:
      - name: settings
        configMap:
          name: millrace-settings
      # Files of resources, beside those that are applied: kubectl create configmap millrace-resources --from-file=…
      - name: resources
        configMap:
          name: millrace-resources
          optional: true
      - name: run
        emptyDir:
          medium: Memory
          sizeLimit: 1Mi
      - name: tmp
        emptyDir:
          medium: Memory
          sizeLimit: 16Mi
