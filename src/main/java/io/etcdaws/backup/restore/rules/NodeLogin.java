package io.etcdaws.backup.restore.rules;

import java.util.Optional;

/**
 * Names the user of etcd that this node acts as.
 *
 * @param password empty if the node has a token
 * @param restrictsClients whether the node has the generated CA, whose clients may only use keys
 */
public record NodeLogin(String user, Optional<String> password, boolean restrictsClients) {
    @Override
    public String toString() {
        return user;
    }
}
