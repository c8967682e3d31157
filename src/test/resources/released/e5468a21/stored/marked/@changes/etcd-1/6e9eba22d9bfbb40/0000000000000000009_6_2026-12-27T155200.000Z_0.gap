etcd has compacted them
