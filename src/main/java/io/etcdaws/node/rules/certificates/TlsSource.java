package io.etcdaws.node.rules.certificates;

import io.etcdaws.model.PasswordRedactor;
import io.etcdaws.model.aws.LocationUrlSchemes;

/** Where an authority or a client's credentials are stored, as the operator has typed it. */
public record TlsSource(String text) {
    public enum Kind {
        SECRET,
        PARAMETER,
        BUCKET,
        SERVER,
        FILE
    }

    public TlsSource {
        text = LocationUrlSchemes.inLowerCase(text);
    }

    public Kind kind() {
        if (text.startsWith("secretsmanager:")) {
            return Kind.SECRET;
        }
        if (text.startsWith("ssm:")) {
            return Kind.PARAMETER;
        }
        if (text.startsWith("s3://")) {
            return Kind.BUCKET;
        }
        return text.startsWith("https://") ? Kind.SERVER : Kind.FILE;
    }

    /** Of a secret or a parameter. The name of a parameter starts with a slash if it contains one. */
    public String name() {
        String name = text.substring(text.indexOf(':') + 1);
        return kind() == Kind.PARAMETER && name.indexOf('/') > 0 ? "/" + name : name;
    }

    public boolean isWritable() {
        return kind() == Kind.SECRET || kind() == Kind.FILE;
    }

    @Override
    public String toString() {
        return PasswordRedactor.hidden(text);
    }
}
