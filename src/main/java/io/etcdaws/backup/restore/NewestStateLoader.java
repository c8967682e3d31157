package io.etcdaws.backup.restore;

import io.etcdaws.backup.restore.DataDirectoryPreparer.Database;
import io.etcdaws.backup.restore.NewestStateTransfer.State;
import io.etcdaws.backup.restore.replay.AuthenticationEnabler;
import io.etcdaws.backup.restore.rules.DataLoss;
import io.etcdaws.backup.restore.rules.InventoryEntry;
import io.etcdaws.backup.restore.rules.LeasesAndUsers;
import io.etcdaws.backup.restore.rules.NewestStateRules;
import io.etcdaws.backup.restore.rules.NodeLogin;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.restore.rules.ReplayHashCheck;
import io.etcdaws.backup.restore.rules.RestoreCandidate;
import io.etcdaws.backup.restore.rules.RestoreIntent;
import io.etcdaws.backup.restore.rules.RestoreInventory;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.snapshot.RestoreDrill;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.etcd.DatabaseStatus;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.datadir.DamagedSnapshotException;
import io.etcdaws.platform.datadir.DatabaseFile;
import io.etcdaws.platform.files.FileErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/** Fetches the newest state of the cluster for a plan, and gives its leases and users to the data. {@link NewestStateRules} decides. */
final class NewestStateLoader {
    /** Holds the database to restore, whose findings include the lines about its leases and users. */
    record Result(Database database, LeasesAndUsers kept) {}

    private final DataDirectoryPreparer preparer;
    private final RestoreRequest request;
    private final NewestStateTransfer transfer;
    private final Database database;
    private final State data;
    private final NewestStateRules rules;
    private final List<DataLoss> losses = new ArrayList<>();
    /** Why a later state is not used, as the rest of a sentence that begins with "etcd-aws". */
    private Optional<String> unread = Optional.empty();

    NewestStateLoader(DataDirectoryPreparer preparer, RestoreRequest request, RestoreSource source, Database database) {
        this.preparer = preparer;
        this.request = request;
        this.transfer = new NewestStateTransfer(request, preparer.workspace());
        this.database = database;
        this.data = new State(database.data(), database.file(), source.changes().isPresent());
        this.rules = new NewestStateRules(database.data());
    }

    /** Looks in the group, or else in the backup that the data is from. Both may be the same. */
    Result apply(RestoreSourceLoader group, RestoreSourceLoader origin) throws IOException, CommandFailedException {
        RestoreInventory inventory = group.choice().inventory();
        boolean isLatest = switch (group.choice().intent()) {
            case RestoreIntent.Latest _ -> true;
            case RestoreIntent.AtMoment _, RestoreIntent.Named _ -> false;
        };
        Optional<PointInTime> inGroup = isLatest ? Optional.empty() : endIn(inventory);
        Predicate<RestoreCandidate> goesOnHere = it -> NewestStateRules.goesOnHere(it, inventory, request);
        Optional<LeasesAndUsers> found =
                inGroup.isPresent() ? transferFrom(group, inGroup.get(), goesOnHere) : Optional.empty();
        if (inGroup.isEmpty() && mayHaveLaterState(origin)) {
            found = transferFrom(origin, endIn(origin.choice().inventory()).orElseThrow(), goesOnHere);
        }
        LeasesAndUsers kept = found.isPresent() ? found.get() : transfer.apply(data, data, false);
        boolean isContinued = isLatest || inGroup.filter(PointInTime::isLatest).isPresent();
        if (NewestStateRules.keepsReplacedUsers(NewestStateTransfer.hasUsers(data.file()), isContinued, request)) {
            kept = withReplacedUsers(kept, group);
        }
        kept = kept.readAgainAtStop(kept.followed().filter(goesOnHere).isPresent());

        RestoreSummary.Builder findings = database.findings();
        kept.lines(data.data(), isLatest).forEach(findings::say);
        if (unread.isPresent()) {
            losses.add(NewestStateRules.unread(unread.get(), kept));
        }
        NewestStateRules.lateChanges(kept, inventory).ifPresent(losses::add);
        RestoreSourceLoader.requireConsent(losses, data.data(), group.choice());
        losses.forEach(findings::add);

        boolean hasGroupsNewestUsers =
                isLatest || kept.replaced().isPresent() || (isContinued && unread.isEmpty() && !request.oldUsers());
        Optional<NodeLogin> login = preparer.ports()
                .peers()
                .login()
                .filter(it -> NewestStateRules.turnsAuthenticationOn(
                        it,
                        hasGroupsNewestUsers,
                        inventory
                                .group()
                                .flatMap(seen -> seen.group().record().tls().ifKnown())));
        return kept.users().requiresLogin() || login.isEmpty()
                ? new Result(database, kept)
                : new Result(requiringLogin(login.get()), kept.requiringLogin());
    }

    /** Returns whether the place that the data is from can have a later state of its cluster. */
    private static boolean mayHaveLaterState(RestoreSourceLoader origin) throws IOException {
        return switch (origin.choice().intent()) {
            case RestoreIntent.AtMoment _ -> true;
            case RestoreIntent.Latest _, RestoreIntent.Named _ -> false;
        };
    }

    private Optional<PointInTime> endIn(RestoreInventory inventory) throws IOException {
        return rules.endIn(inventory, membersOfFile(), preparer.tool().raisesRevisions());
    }

    private List<RestoreCandidate.KnownMember> membersOfFile() throws IOException {
        try (DatabaseFile file = new DatabaseFile(data.file())) {
            return file.members().stream()
                    .filter(it -> !it.peerUrls().isEmpty())
                    .map(RestoreCandidate.KnownMember::of)
                    .toList();
        } catch (DamagedSnapshotException _) {
            return List.of(); // No member of this group has such a peer URL.
        }
    }

    /** Returns empty if no later state can be used. It tries the next one after a failure, unless the store has failed to deliver a snapshot. */
    private Optional<LeasesAndUsers> transferFrom(
            RestoreSourceLoader places, PointInTime end, Predicate<RestoreCandidate> goesOnHere) throws IOException {
        try (RestoreWorkspace workspace = preparer.workspace().beside("newest")) {
            RestoreInventory inventory = places.choice().inventory();
            RestoreSourceLoader loader = places.forEnd(end, workspace);
            DataDirectoryPreparer fetcher = preparer.in(workspace);
            OptionalLong ownUsers = OptionalLong.of(SavedUsersLoader.versionIn(data.file()));
            for (Optional<RestoreCandidate> next = loader.newestState();
                    next.filter(it -> rules.mayBeLater(it, inventory) || mayLeadToLaterUsers(it, loader, ownUsers))
                            .isPresent();
                    next = loader.newestState()) {
                RestoreCandidate state = next.orElseThrow();
                try {
                    return Optional.of(transferFrom(state, loader, fetcher, goesOnHere.test(state)));
                } catch (RestoreWorkspace.NoRoomToEdit e) {
                    // The state was read, so an older one is no remedy.
                    throw e;
                } catch (IOException | CommandFailedException e) {
                    boolean isDistrusted = state.isStored()
                            && (e instanceof DamagedSnapshotException || e instanceof RestoreDrill.WrongData);
                    Problem why = Problem.of(FileErrors.describe(e));
                    loader.add(List.of(new InventoryEntry.Flaw(
                            e instanceof DamagedSnapshotException ? state.baseName() : state.name(),
                            isDistrusted ? InventoryEntry.Flaw.Kind.DAMAGED : InventoryEntry.Flaw.Kind.FAILED,
                            why)));
                    if (!isDistrusted) {
                        unread = unread.or(() -> Optional.of("cannot read " + state + ": " + why.text()));
                        if (state.isStored() && state.kind() != RestoreCandidate.Kind.CHANGES) {
                            break;
                        }
                    }
                }
            }
            unread = unread.or(loader::whyChangesAreUnread);
            return Optional.empty();
        }
    }

    /** The backup can have later users than the data, although no key has changed since. */
    private boolean mayLeadToLaterUsers(RestoreCandidate state, RestoreSourceLoader loader, OptionalLong own) {
        return !request.oldUsers()
                && state.isOfSameCluster(data.data())
                && !loader.withSavedUsers(state, own).equals(own);
    }

    private LeasesAndUsers transferFrom(
            RestoreCandidate state, RestoreSourceLoader loader, DataDirectoryPreparer fetcher, boolean isRepeated)
            throws IOException, CommandFailedException {
        RestoreSource source = loader.sourceOf(state);
        Database fetched = fetcher.database(source, PointInTime.LATEST);
        if (fetched.proof() == ReplayHashCheck.OTHER_KEYS) {
            throw new RestoreDrill.WrongData("after the replay, the keys differ from the recorded hash");
        }
        if (!request.oldUsers()) {
            loader.applySavedUsers(fetched, fetcher.workspace()).ifPresent(losses::add);
        }
        LeasesAndUsers kept = transfer.apply(
                data, new State(fetched.data(), fetched.file(), source.changes().isPresent()), isRepeated);
        if (state.kind() == RestoreCandidate.Kind.RUNNING_MEMBER) {
            // One member is as good as another.
            unread = Optional.empty();
        } else if (state.isStored()) {
            unread = unread.or(loader::whyChangesAreUnread);
            if (!request.oldUsers()) {
                losses.addAll(loader.laterUsersThan(state));
            }
        }
        return kept;
    }

    /** Gives the data the users of the group's cluster, if that has any. */
    private LeasesAndUsers withReplacedUsers(LeasesAndUsers kept, RestoreSourceLoader group) throws IOException {
        Optional<String> failure = Optional.empty();
        for (RestoreCandidate state :
                NewestStateRules.statesWithReplacedUsers(group.choice().inventory())) {
            try {
                return withUsersOf(state, kept, group);
            } catch (RestoreWorkspace.NoRoomToEdit e) {
                throw e;
            } catch (IOException | CommandFailedException e) {
                failure = Optional.of("cannot read " + state + ": " + FileErrors.describe(e));
            }
        }
        failure.map(NewestStateRules::unreadReplacedUsers).ifPresent(losses::add);
        return kept;
    }

    private LeasesAndUsers withUsersOf(RestoreCandidate state, LeasesAndUsers kept, RestoreSourceLoader group)
            throws IOException, CommandFailedException {
        RestoreSource source = group.sourceOf(state);
        OptionalLong version =
                source.description().map(Snapshot::usersVersion).orElseGet(() -> group.usersVersion(state));
        try (RestoreWorkspace workspace = preparer.workspace().beside("replaced")) {
            RestoreSourceLoader end = group.forEnd(PointInTime.LATEST, workspace);
            if (end.withSavedUsers(state, version).stream().anyMatch(DatabaseStatus::neverHadUsers)) {
                return kept;
            }
            Database fetched = preparer.in(workspace).database(source, PointInTime.LATEST);
            end.applySavedUsers(fetched, workspace).ifPresent(losses::add);
            return transfer.applyUsers(data.file(), fetched.file())
                    .map(users -> kept.withReplacedUsers(fetched.data(), users))
                    .orElse(kept);
        }
    }

    private Database requiringLogin(NodeLogin login) throws IOException {
        Path directory = preparer.workspace().file("authentication");
        Path file = preparer.ports()
                .operator()
                .progress("Turning authentication on")
                .during(() -> new AuthenticationEnabler(
                                preparer.ports().machine().replay(preparer.tool()), login)
                        .apply(database.file(), directory));
        database.findings()
                .say(
                        "This node demands authentication, so the restore turns it on. "
                                + (login.restrictsClients()
                                        ? "The users root and client are created anew"
                                        : "The user " + login
                                                + " is created anew. Create the missing users of your applications afterwards"));
        return new Database(database.data(), file, database.proof(), database.findings());
    }
}
