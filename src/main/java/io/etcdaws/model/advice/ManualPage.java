package io.etcdaws.model.advice;

import java.util.Locale;

/** A page of the manual that messages name. Only the package installs the manual, so each reference also names the page in the repository. */
public enum ManualPage {
    ALERTS,
    INSTALL_NODE,
    KUBERNETES,
    NETWORKS,
    REQUIREMENTS,
    RESTORE,
    RUNBOOKS,
    SNAPSHOTS,
    TAKE_OVER,
    TLS,
    UPGRADES;

    private static final String INSTALLED = "/opt/etcd-aws/docs";

    public String fileName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-') + ".md";
    }

    /** Names the whole page, for example after "see". */
    public String whole() {
        return INSTALLED + "/" + fileName() + " (or docs/" + fileName() + " in the repository)";
    }

    /** Names one heading of the page. Write the heading as a literal, so that {@code DocumentationTest} finds it. */
    public String section(String heading) {
        return "\"" + heading + "\" in " + whole();
    }
}
