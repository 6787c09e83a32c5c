# The volume `splitbrain` must have your scenarios, and all pods must be able to write to it (ReadWriteMany).
# When the job has ended, run this on the volume: %MERGE%
apiVersion: batch/v1
kind: Job
metadata:
  name: %NAME%
spec:
  completionMode: Indexed
  completions: %SHARDS%
  parallelism: %SHARDS%
  # A shard that is killed resumes. One that has reached a verdict would only reach it again.
  backoffLimitPerIndex: 5
  podFailurePolicy:
    rules:
      - action: FailIndex
        onExitCodes:
          operator: In
          values: [1, 2, 3, 4, 5, 6]
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: shard
          image: %IMAGE%
%PRIVILEGES%          workingDir: /work
          command: [%PROGRAM%]
          args: [%WORDS%]
          resources:
            limits:
              cpu: "1"
          volumeMounts:
            - name: work
              mountPath: /work
      volumes:
        - name: work
          persistentVolumeClaim:
            claimName: splitbrain
