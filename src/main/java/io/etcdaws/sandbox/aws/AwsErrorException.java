package io.etcdaws.sandbox.aws;

/** An error response of AWS. */
public final class AwsErrorException extends RuntimeException {
    private final int status;
    private final String code;

    AwsErrorException(String code, String message) {
        this(400, code, message);
    }

    AwsErrorException(int status, String code, String message) {
        super(message);
        this.status = status;
        this.code = code;
    }

    int status() {
        return status;
    }

    String toXml() {
        return XmlWriter.text("Code", code) + XmlWriter.text("Message", String.valueOf(getMessage()));
    }

    static AwsErrorException validation(String message) {
        return new AwsErrorException("ValidationError", message);
    }

    String code() {
        return code;
    }
}
