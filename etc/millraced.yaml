# Settings of millraced. Every line that is commented out shows the default.
# After a change: systemctl reload millraced.service; the journal says when it takes a restart.

# Which plugin applies what resources want.
#platform: rhel-baremetal

# What that plugin has to know. Those of clusters: how to reach one.
#platform: kubernetes
#platform_config:
#  kubeconfig: /etc/millrace/kubeconfig

# A second source of resources beside the API: every *.yaml here is read, and read again when it changes.
#resources: /etc/millrace/resources.d

# How long a resource keeps its data and keys after its file was removed. A returning file cancels the deletion.
#file_grace_seconds: 900

# How long a node that somebody stopped by hand stays down before it is started again.
# To keep one down for longer: millctl hold NODE
#grace_seconds: 60

# How often everything is compared again when nothing seems to have happened.
#resync_seconds: 300

# How long a day of validityDays and renewalDays lasts: less than a real one rehearses renewals that are years away.
#certificate_day_seconds: 86400

# debug, info, notice, warning or error
#log_level: info

# The socket of the local API, and the database in which resources and certificate authorities are kept.
#socket: /run/millrace/api.sock
#state: /var/lib/millrace/state.db

# /healthz, /readyz and /metrics are served on the socket. With this section they are served over TCP, too, without any
# password: choose an address that only your monitoring reaches.
#http:
#  address: 127.0.0.1
#  port: 8085

# With this section the API is served over TLS, for kubectl, Ansible and millctl on other hosts. "millctl kubeconfig" gives access.
#api:
#  address: 0.0.0.0
#  port: 6443
#  names: [control.example.org]
