package io.etcdaws.sandbox.aws;

/** An error response of AWS. */
public final class Refusal extends RuntimeException {
    private final int status;
    private final String code;

    Refusal(String code, String message) {
        this(400, code, message);
    }

    Refusal(int status, String code, String message) {
        super(message);
        this.status = status;
        this.code = code;
    }

    int status() {
        return status;
    }

    String toXml() {
        return Xml.text("Code", code) + Xml.text("Message", String.valueOf(getMessage()));
    }

    static Refusal validation(String message) {
        return new Refusal("ValidationError", message);
    }
}
