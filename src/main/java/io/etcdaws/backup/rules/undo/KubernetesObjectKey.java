package io.etcdaws.backup.rules.undo;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The key of a Kubernetes object.
 *
 * @param folder the part that names the kind, such as {@code pods}, {@code services/specs} or {@code example.com/widgets}
 * @param namespace empty for an object of the whole cluster
 */
public record KubernetesObjectKey(String folder, String namespace, String name) {
    public static final String NAMESPACES = "namespaces";
    public static final String SERVICES = "services/specs";
    public static final String CLAIMS = "persistentvolumeclaims";
    public static final String VOLUMES = "persistentvolumes";
    public static final String EVENTS = "events";
    public static final String ENDPOINT_SLICES = "endpointslices";

    public static final String ROOT = "/registry/";

    /** The kinds that kubectl calls otherwise than their folder. */
    private static final Map<String, String> KINDS = Map.of(
            SERVICES,
            "services",
            "services/endpoints",
            "endpoints",
            "controllers",
            "replicationcontrollers",
            "ingress",
            "ingresses",
            "minions",
            "nodes");

    /** No name has a slash, and the group of a custom resource always has a dot. So each key has only one meaning. */
    public static Optional<KubernetesObjectKey> of(EtcdKey key) {
        if (!key.bytes().startsWith(ROOT)) {
            return Optional.empty();
        }
        List<String> parts = List.of(key.bytes().substring(ROOT.length()).split("/", -1));
        int ofFolder = parts.getFirst().contains(".") || parts.getFirst().equals("services") ? 2 : 1;
        int rest = parts.size() - ofFolder;
        if (rest < 1 || rest > 2 || parts.contains("")) {
            return Optional.empty();
        }
        return Optional.of(new KubernetesObjectKey(
                String.join("/", parts.subList(0, ofFolder)), rest == 2 ? parts.get(ofFolder) : "", parts.getLast()));
    }

    public EtcdKey key() {
        return new EtcdKey(ROOT + folder + "/" + (namespace.isEmpty() ? "" : namespace + "/") + name);
    }

    public boolean is(String otherFolder) {
        return folder.equals(otherFolder);
    }

    public boolean describesProcess() {
        return is("pods") || is(ENDPOINT_SLICES);
    }

    /** The namespace that this object is, or is in. */
    public Optional<NamespaceKeys> home() {
        return Optional.of(is(NAMESPACES) && namespace.isEmpty() ? name : namespace)
                .filter(it -> !it.isEmpty())
                .map(NamespaceKeys::new);
    }

    /** The range with all objects of this kind in this namespace. */
    public KeySelection.Range siblings() {
        return namespace.isEmpty()
                ? KeySelection.Range.ofKey(key())
                : KeySelection.Range.ofPrefix(new KubernetesObjectKey(folder, namespace, "").key());
    }

    /** As kubectl takes it, such as {@code widgets.example.com}. */
    public String kind() {
        int slash = folder.indexOf('/');
        String plain = slash < 0 ? folder : folder.substring(slash + 1) + "." + folder.substring(0, slash);
        return KINDS.getOrDefault(folder, new EtcdKey(plain).toString());
    }

    /** The definition that a custom resource requires. */
    public Optional<KubernetesObjectKey> definition() {
        return folder.contains(".")
                ? Optional.of(new KubernetesObjectKey("apiextensions.k8s.io/customresourcedefinitions", "", kind()))
                : Optional.empty();
    }

    @Override
    public String toString() {
        return kind() + "/" + new EtcdKey(name);
    }
}
