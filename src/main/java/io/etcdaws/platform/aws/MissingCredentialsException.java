package io.etcdaws.platform.aws;

import java.util.Optional;

/** No credentials were found. The message gives the reason of each source. */
final class MissingCredentialsException extends RuntimeException {
    private final transient Optional<String> profile;

    MissingCredentialsException(String message, Optional<String> profile, Throwable cause) {
        super(message, cause);
        this.profile = profile;
    }

    /** The profile of the store, if that was the only source. */
    Optional<String> profile() {
        return profile;
    }
}
