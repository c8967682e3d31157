package io.etcdaws.node.rules.certificates;

import io.etcdaws.membership.rules.ConditionDetector;

/** The files with a node's certificates, keys and tokens. */
public enum PkiFile {
    NODE_KEY("node-key.pem", true),
    NODE("node.pem", false),
    /** The signers that etcd accepts from clients. Only members with an authority of format 2 have it. */
    CLIENT_CA("client-ca.pem", false),
    /** The signers of members. */
    CA("ca.pem", false),
    CLIENT("client.pem", true),
    /** A proxy's certificate for etcd's JSON API. */
    JSON("json.pem", true),
    TOKEN("token", true),
    TOKEN_KEY("token-key.pem", true);

    public static final String DIRECTORY = ConditionDetector.OWN_CERTIFICATES;

    private final String fileName;
    private final boolean secret;

    PkiFile(String fileName, boolean secret) {
        this.fileName = fileName;
        this.secret = secret;
    }

    public String path() {
        return DIRECTORY + "/" + fileName;
    }

    /** Whether only root and etcd may read it. */
    public boolean isSecret() {
        return secret;
    }
}
