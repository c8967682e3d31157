package io.etcdaws.node.certificates;

import io.etcdaws.node.rules.certificates.InstalledPkiFiles;
import io.etcdaws.node.rules.certificates.PkiFile;
import io.etcdaws.node.rules.certificates.TlsSourceContent;
import java.util.List;

/**
 * What a renewal will write.
 *
 * @param found the authority, or else the client's credentials. If it is empty, the files are not known yet
 * @param installed the files that the plan was made for
 */
public record RenewalPlan(
        TlsOptions options,
        TlsSourceContent found,
        InstalledPkiFiles installed,
        List<PkiFileReplacement> replacements) {
    /** For people. Empty if nothing is due. */
    public List<String> steps() {
        if (!found.isEmpty()) {
            return replacements.stream().map(PkiFileReplacement::toString).toList();
        }
        return List.of(
                options.authority().isPresent()
                        ? "create an authority in " + found.source() + ", which is empty"
                        : "wait until the members have stored a client certificate in " + found.source(),
                "write this node's files in " + PkiFile.DIRECTORY);
    }
}
