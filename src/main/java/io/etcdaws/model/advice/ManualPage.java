package io.etcdaws.model.advice;

import java.util.Locale;

/** A page of the manual that messages name. Only the package installs the manual, so each reference also names the page in the repository. */
public enum ManualPage {
    BACKUPS("backup"),
    OWN_GROUP("install"),
    REQUIREMENTS("start"),
    RESTORE("backup"),
    RUNBOOKS("operate"),
    TAKE_OVER("install"),
    TLS("connect"),
    UNDO("backup"),
    UPGRADES("operate");

    private static final String INSTALLED = "/opt/etcd-aws/docs";

    private final String folder;

    ManualPage(String folder) {
        this.folder = folder;
    }

    /** The path below the manual's directory. */
    public String fileName() {
        return folder + "/" + name().toLowerCase(Locale.ROOT).replace('_', '-') + ".md";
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
