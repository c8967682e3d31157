package io.etcdaws.node.certificates;

/** Authorities that an operator may have, for the node 10.0.0.1 with the name etcd.corp.example. CompanyAuthorityIT asks etcd about each. */
public enum CompanyAuthority {
    PLAIN("CA", ""),
    WITHOUT_EXTENSIONS("", ""),
    FOR_TLS("CA keyUsage=critical,keyCertSign extendedKeyUsage=serverAuth,clientAuth", ""),
    PERMITS_ALL_NAMES(
            "CA NAMES,permitted;DNS:.CORP.example,permitted;DNS:localhost,permitted;IP:10.0.0.0/255.255.0.0,permitted;IP:127.0.0.1/255.255.255.255",
            ""),
    EXCLUDES_OTHERS(
            "CA NAMES,excluded;DNS:orp.example,excluded;DNS:.etcd.corp.example,excluded;IP:::/::,permitted;email:corp.example",
            ""),
    LEAF("basicConstraints=CA:FALSE", "lack CA:TRUE"),
    WITHOUT_BASIC_CONSTRAINTS("keyUsage=keyCertSign", "lack CA:TRUE"),
    NOT_FOR_SIGNING("CA keyUsage=digitalSignature", "lacks keyCertSign"),
    ONLY_FOR_CLIENTS("CA extendedKeyUsage=clientAuth", "both serverAuth and clientAuth"),
    UNKNOWN_EXTENSION("CA 1.2.3.4=critical,ASN1:NULL", "critical extension 1.2.3.4"),
    UNKNOWN_CONSTRAINT("CA NAMES,permitted;RID:1.2.3.4", "name constraints of a kind"),
    OTHER_NETWORK("CA NAMES,permitted;IP:10.1.0.0/255.255.0.0", "exclude 10.0.0.1, 127.0.0.1, which"),
    WITHOUT_LOCALHOST("CA NAMES,permitted;DNS:corp.example", "exclude localhost, which"),
    EXCLUDES_THE_NAME("CA nameConstraints=excluded;DNS:corp.example", "exclude etcd.corp.example, which");

    public static final String NAME = "etcd.corp.example";

    /** For {@link TestNode#certify}. */
    public final String extensions;

    /** Empty if it works. */
    public final String refusal;

    CompanyAuthority(String extensions, String refusal) {
        this.extensions = extensions
                .replaceFirst("^CA", "basicConstraints=critical,CA:TRUE")
                .replace("NAMES", "nameConstraints=critical");
        this.refusal = refusal;
    }
}
