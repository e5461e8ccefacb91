# Eight campaigns of four workers that share a bucket for eight hours: docs/guides/campaigns.md.
# Set the image (deploy/Containerfile builds one) and the bucket, then:
#
#   kubectl create secret generic vopr-store --from-literal=AWS_ACCESS_KEY_ID=... \
#       --from-literal=AWS_SECRET_ACCESS_KEY=... --from-literal=AWS_REGION=...
#   kubectl create --filename deploy/fleet/kubernetes.yaml
apiVersion: batch/v1
kind: Job
metadata:
  generateName: vopr-
spec:
  completionMode: Indexed
  completions: 8
  parallelism: 8
  backoffLimitPerIndex: 3
  ttlSecondsAfterFinished: 604800
  podFailurePolicy:
    rules:
      # An evicted pod exits with 143. It is replaced, and goes on from the store.
      - action: Ignore
        onPodConditions:
          - type: DisruptionTarget
      # A violation. The other pods go on, and the job fails when they have ended.
      - action: FailIndex
        onExitCodes: { operator: In, values: [1] }
      # Wrong arguments are wrong in every pod. Any other failure, such as an unreachable store (3), is tried three more times.
      - action: FailJob
        onExitCodes: { operator: In, values: [2] }
  template:
    spec:
      restartPolicy: Never
      # For the workers to end, and for the last round.
      terminationGracePeriodSeconds: 60
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        fsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: vopr
          image: REGISTRY/vopr:TAG
          args:
            - fuzz
            - --share=s3://BUCKET/vopr
            - --time=8h
            - --jobs=4
            - --memory-limit=1024
            - --campaign=pod-$(JOB_COMPLETION_INDEX)
            - --output-dir=/data
          envFrom:
            - secretRef: { name: vopr-store }
          resources:
            requests: { cpu: "4", memory: 2Gi }
            # Above the limits of the four workers, so that vopr sees a run that takes too much before the kernel does.
            # For servers, add 1Gi for each worker's copies of the cluster.
            limits: { memory: 5Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: temporary, mountPath: /tmp }
      volumes:
        - { name: data, emptyDir: {} }
        - { name: temporary, emptyDir: {} }
