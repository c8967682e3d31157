package io.etcdaws.node.certificates;

import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.model.advice.ShellCommand;
import io.etcdaws.platform.ProblemIOException;
import io.etcdaws.platform.etcd.KeyPermission;
import io.etcdaws.platform.etcd.client.GatewayAnswer;
import io.etcdaws.platform.etcd.client.GatewayRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The user of an application, and its role of the same name. Only what is missing is sent, because each change makes the tokens of all
 * logins outdated.
 *
 * @param prefixes with the right that each gets
 */
public record ApplicationUser(CertificateContext context, String name, Map<String, KeyPermission.Right> prefixes) {
    /** One change, and its line in the plan. */
    public record Step(String line, GatewayRequest request) {}

    /** Other rights of the role stay. */
    public List<Step> plan() throws IOException {
        if (prefixes.isEmpty()) {
            return List.of();
        }
        if (!context.installed().separatesClients()) {
            throw new ProblemIOException(
                    ProblemText.unchanged(
                            "only a member with the generated CA can create a user. Run this there, or leave out --read and --write"));
        }
        List<Step> steps = new ArrayList<>();
        boolean hasRole = ask(GatewayRequest.LIST_ROLES).roles().contains(name);
        if (!hasRole) {
            steps.add(new Step("create the role " + name, GatewayRequest.addRole(name)));
        }
        List<KeyPermission> granted =
                hasRole ? ask(GatewayRequest.getRole(name)).permissions() : List.of();
        prefixes.forEach((prefix, right) -> {
            KeyPermission permission = KeyPermission.ofPrefix(right, prefix);
            if (!granted.contains(permission)) {
                steps.add(new Step(
                        "let the role " + name + (right == KeyPermission.Right.READ ? " only read" : " read and write")
                                + " the keys that begin with " + ShellCommand.quote(prefix),
                        GatewayRequest.grantPermission(name, permission)));
            }
        });
        boolean hasUser = ask(GatewayRequest.LIST_USERS).users().contains(name);
        if (!hasUser) {
            steps.add(new Step("create the user " + name, GatewayRequest.addUserWithoutPassword(name)));
        }
        if (!hasUser || !ask(GatewayRequest.getUser(name)).roles().contains(name)) {
            steps.add(new Step("give the user " + name + " that role", GatewayRequest.grantRole(name, name)));
        }
        return steps;
    }

    public void take(Step step) throws IOException {
        ask(step.request());
    }

    private GatewayAnswer ask(GatewayRequest request) throws IOException {
        GatewayAnswer answer = LocalEtcdClient.at(context).callAsRoot(request);
        if (!answer.isDone()) {
            throw new IOException("cannot set up the user " + name
                    + " in this node's etcd, so no certificate is printed: " + answer.text());
        }
        return answer;
    }
}
