package io.etcdaws.node.rules.certificates;

import java.util.regex.Pattern;

/**
 * The certificates and keys that sign for a cluster. In each section the first certificate and the first key sign, and further certificates are
 * trusted.
 *
 * @param tokens only keys
 */
public record CertificateAuthority(Format format, PemSection members, PemSection clients, PemSection tokens) {
    /** How an authority is stored; see docs/maintainers/formats.md. */
    public enum Format {
        /** One certificate with its key signs for members and clients. There are no sections and no tokens. */
        SINGLE(1),
        SECTIONS(2);

        private final int number;

        Format(int number) {
            this.number = number;
        }

        public int number() {
            return number;
        }
    }

    private static final Pattern HAS_SECTIONS = Pattern.compile("(?dm)\\A[a-z]+:|^members:$");

    public static CertificateAuthority parse(String content) {
        if (HAS_SECTIONS.matcher(content).find()) {
            return new CertificateAuthority(
                    Format.SECTIONS,
                    PemSection.named("members", content),
                    PemSection.named("clients", content),
                    PemSection.named("tokens", content));
        }
        PemSection all = new PemSection(content);
        PemSection signer = new PemSection(all.trusted() + String.join("", all.keys()));
        return new CertificateAuthority(Format.SINGLE, signer, signer, new PemSection(""));
    }

    /** As it is stored in format 2. */
    public String content() {
        return "members:\n" + members.text() + "clients:\n" + clients.text() + "tokens:\n" + tokens.text();
    }

    /** The signers that etcd accepts from clients. Members are clients, too. */
    public String trustedForClients() {
        return members.trusted() + clients.trusted();
    }
}
