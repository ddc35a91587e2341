replicas: 1
# Command of the front end's pods. It sleeps, or uses CPU time to cause scaling.
front: sleep 1000000
