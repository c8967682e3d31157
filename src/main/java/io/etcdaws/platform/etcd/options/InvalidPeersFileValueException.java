package io.etcdaws.platform.etcd.options;

/** The peers file cannot contain a value, or etcd would not accept it. The message names the value and the fix. */
public final class InvalidPeersFileValueException extends RuntimeException {
    InvalidPeersFileValueException(String message) {
        super(message);
    }
}
