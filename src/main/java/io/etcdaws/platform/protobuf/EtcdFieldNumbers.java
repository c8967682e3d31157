package io.etcdaws.platform.protobuf;

/** The field numbers of etcd's messages. Each name is that of the message, followed by that of the field. */
public final class EtcdFieldNumbers {
    // etcdserverpb/rpc.proto. Each response begins with a header
    public static final int RESPONSE_HEADER = 1;
    public static final int RESPONSE_HEADER_CLUSTER_ID = 1;
    public static final int RESPONSE_HEADER_REVISION = 3;
    public static final int RANGE_REQUEST_KEY = 1;
    public static final int RANGE_REQUEST_RANGE_END = 2;
    public static final int RANGE_REQUEST_LIMIT = 3;
    public static final int RANGE_REQUEST_REVISION = 4;
    public static final int RANGE_REQUEST_COUNT_ONLY = 9;
    public static final int RANGE_RESPONSE_KVS = 2;
    public static final int RANGE_RESPONSE_MORE = 3;
    public static final int PUT_REQUEST_KEY = 1;
    public static final int PUT_REQUEST_VALUE = 2;
    public static final int PUT_REQUEST_LEASE = 3;
    public static final int DELETE_RANGE_REQUEST_KEY = 1;
    public static final int REQUEST_OP_RANGE = 1;
    public static final int REQUEST_OP_PUT = 2;
    public static final int REQUEST_OP_DELETE_RANGE = 3;
    public static final int REQUEST_OP_TXN = 4;
    public static final int RESPONSE_OP_RANGE = 1;
    public static final int RESPONSE_OP_TXN = 4;
    public static final int COMPARE_TARGET = 2;
    public static final int COMPARE_KEY = 3;
    public static final int COMPARE_MOD_REVISION = 6;
    public static final int TXN_REQUEST_COMPARE = 1;
    public static final int TXN_REQUEST_SUCCESS = 2;
    public static final int TXN_REQUEST_FAILURE = 3;
    public static final int TXN_RESPONSE_SUCCEEDED = 2;
    public static final int TXN_RESPONSE_RESPONSES = 3;
    public static final int COMPACTION_REQUEST_REVISION = 1;
    public static final int SNAPSHOT_RESPONSE_BLOB = 3;
    public static final int WATCH_REQUEST_CREATE_REQUEST = 1;
    public static final int WATCH_CREATE_REQUEST_KEY = 1;
    public static final int WATCH_CREATE_REQUEST_RANGE_END = 2;
    public static final int WATCH_CREATE_REQUEST_START_REVISION = 3;
    public static final int WATCH_RESPONSE_CANCELED = 4;
    public static final int WATCH_RESPONSE_COMPACT_REVISION = 5;
    public static final int WATCH_RESPONSE_CANCEL_REASON = 6;
    public static final int WATCH_RESPONSE_EVENTS = 11;
    public static final int LEASE_GRANT_REQUEST_TTL = 1;
    public static final int LEASE_GRANT_REQUEST_ID = 2;
    public static final int LEASE_REVOKE_REQUEST_ID = 1;
    public static final int ALARM_REQUEST_ACTION = 1;
    public static final int ALARM_REQUEST_MEMBER_ID = 2;
    public static final int ALARM_REQUEST_ALARM = 3;
    public static final int ALARM_MEMBER_MEMBER_ID = 1;
    public static final int ALARM_MEMBER_ALARM = 2;

    // Each request about a user or a role begins with its name
    public static final int AUTH_REQUEST_NAME = 1;
    public static final int AUTH_USER_ADD_REQUEST_PASSWORD = 2;
    public static final int AUTH_USER_ADD_REQUEST_OPTIONS = 3;
    public static final int AUTH_USER_GRANT_ROLE_REQUEST_ROLE = 2;
    public static final int AUTH_ROLE_GRANT_PERMISSION_REQUEST_PERM = 2;

    // authpb/auth.proto
    public static final int USER_ADD_OPTIONS_NO_PASSWORD = 1;
    public static final int PERMISSION_PERM_TYPE = 1;
    public static final int PERMISSION_KEY = 2;
    public static final int PERMISSION_RANGE_END = 3;

    // leasepb/lease.proto
    public static final int LEASE_TTL = 2;

    // mvccpb/kv.proto
    public static final int KEY_VALUE_KEY = 1;
    public static final int KEY_VALUE_MOD_REVISION = 3;
    public static final int KEY_VALUE_VERSION = 4;
    public static final int KEY_VALUE_VALUE = 5;
    public static final int KEY_VALUE_LEASE = 6;
    public static final int EVENT_KV = 2;

    // etcdserverpb/raft_internal.proto
    public static final int INTERNAL_RAFT_REQUEST_TXN = 6;
    public static final int INTERNAL_RAFT_REQUEST_COMPACTION = 7;
    public static final int INTERNAL_RAFT_REQUEST_LEASE_GRANT = 8;
    public static final int INTERNAL_RAFT_REQUEST_LEASE_REVOKE = 9;
    public static final int INTERNAL_RAFT_REQUEST_ALARM = 10;
    public static final int INTERNAL_RAFT_REQUEST_HEADER = 100;
    public static final int INTERNAL_RAFT_REQUEST_AUTH_ENABLE = 1000;
    public static final int INTERNAL_RAFT_REQUEST_AUTH_USER_ADD = 1100;
    public static final int INTERNAL_RAFT_REQUEST_AUTH_USER_DELETE = 1101;
    public static final int INTERNAL_RAFT_REQUEST_AUTH_USER_GRANT_ROLE = 1104;
    public static final int INTERNAL_RAFT_REQUEST_AUTH_ROLE_ADD = 1200;
    public static final int INTERNAL_RAFT_REQUEST_AUTH_ROLE_DELETE = 1201;
    public static final int INTERNAL_RAFT_REQUEST_AUTH_ROLE_GRANT_PERMISSION = 1203;
    public static final int REQUEST_HEADER_ID = 1;
    public static final int REQUEST_HEADER_USERNAME = 2;
    public static final int REQUEST_HEADER_AUTH_REVISION = 3;

    // etcdserverpb/etcdserver.proto
    public static final int METADATA_NODE_ID = 1;
    public static final int METADATA_CLUSTER_ID = 2;

    // raftpb/raft.proto
    public static final int ENTRY_TYPE = 1;
    public static final int ENTRY_TERM = 2;
    public static final int ENTRY_INDEX = 3;
    public static final int ENTRY_DATA = 4;
    public static final int HARD_STATE_TERM = 1;
    public static final int HARD_STATE_COMMIT = 3;
    public static final int MESSAGE_TYPE = 1;
    public static final int MESSAGE_TO = 2;
    public static final int MESSAGE_FROM = 3;
    public static final int MESSAGE_TERM = 4;
    public static final int MESSAGE_LOG_TERM = 5;
    public static final int MESSAGE_INDEX = 6;
    public static final int MESSAGE_ENTRIES = 7;
    public static final int MESSAGE_COMMIT = 8;

    // walpb/record.proto
    public static final int RECORD_TYPE = 1;
    public static final int RECORD_CRC = 2;
    public static final int RECORD_DATA = 3;
    public static final int SNAPSHOT_INDEX = 1;

    private EtcdFieldNumbers() {}
}
