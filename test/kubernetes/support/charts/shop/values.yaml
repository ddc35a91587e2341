replicas: 1
greeting: hello
# Whether the deployment has an additional annotation.
annotated: true
# Final command of the job that runs before each revision.
migration: "true"
