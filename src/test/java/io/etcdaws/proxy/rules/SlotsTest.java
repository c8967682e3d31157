package io.etcdaws.proxy.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.etcd.HostAddress;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SlotsTest {
    private static final String TABLE = """
            # pxname,svname,scur,status,weight,check_status,last_chk,addr,
            checks,slot1,0,DOWN,1,* L7RSP,"one, two",10.0.0.1:2379,
            checks,slot2,0,UP,1,L7OK,(tcp-check),[fd00::2]:2379,
            checks,slot3,0,MAINT,1,,,10.0.0.9:2379,
            alive,slot1,0,DOWN,1,* L7RSP,"one, two",10.0.0.1:2379,
            alive,slot2,0,UP,1,L7OK,(tcp-check),[fd00::2]:2379,
            alive,slot3,0,MAINT,1,,,10.0.0.9:2379,
            unblocked,slot1,0,DOWN,1,* L7RSP,"one, two",10.0.0.1:2379,
            unblocked,slot2,0,UP,1,L7OK,(tcp-check),[fd00::2]:2379,
            unblocked,slot3,0,MAINT,1,,,10.0.0.9:2379,
            reads,slot1,0,DOWN,1,* L7RSP,"one, two",10.0.0.1:2379,
            reads,slot2,0,UP,1,L7OK,(tcp-check),[fd00::2]:2379,
            reads,slot3,0,MAINT,1,,,10.0.0.9:2379,
            clients,slot1,0,DOWN,1,L7STS,Service Unavailable,10.0.0.1:2379,
            clients,slot2,7,UP 1/8,0,L7OK,,[fd00::2]:2379,
            clients,slot3,0,MAINT,1,,,10.0.0.9:2379,

            """;

    private static final ProxyDestination FAILED =
            new ProxyDestination("a", HostAddress.parse("10.0.0.1"), Optional.empty());
    private static final ProxyDestination LEAVING =
            new ProxyDestination("b", HostAddress.parse("fd00::2"), Optional.of("it leaves"));
    private static final ProxyDestination NEW =
            new ProxyDestination("c", HostAddress.parse("10.0.0.3"), Optional.empty());

    private static List<String> changes(ProxyDestination... wanted) {
        return HaproxySlotChange.toReach(List.of(wanted), HaproxyServerSlot.parse(TABLE)).stream()
                .map(HaproxySlotChange::text)
                .toList();
    }

    @Test
    void membersKeepTheirSlotsInAnyOrder() {
        assertEquals(List.of(), changes(LEAVING, FAILED));
    }

    @Test
    void aNewMemberGetsAFreeSlotBeforeAnOldOneIsReleased() {
        assertEquals(
                List.of(
                        "c at 10.0.0.3 gets clients (slot3 of HAProxy)",
                        "10.0.0.1 is no longer a member, so its connections are closed (slot1 of HAProxy)"),
                changes(LEAVING, NEW));
    }

    @Test
    void theRoutingShowsThatTheReserveServesAndThatAMemberIsMissing() {
        ProxyRouting routing = ProxyRouting.of(HaproxyServerSlot.parse(TABLE), List.of(FAILED, LEAVING, NEW));

        assertEquals(
                List.of("a false 0", "b true 7", "c false 0"),
                routing.members().stream()
                        .map(it -> it.name() + " " + it.getsNewClients() + " " + it.connections())
                        .toList());
        assertEquals(
                List.of("HAProxy's list lacks a member"),
                routing.faults().stream().map(Problem::text).toList());
    }

    @Test
    void aSlowMemberIsNoFaultAndGetsNewClientsOnlyIfAllAreSlow() {
        String table = """
                # pxname,svname,scur,status,weight,check_status,last_chk,addr,
                checks,slot1,0,DOWN,1,L7TOUT,,10.0.0.1:2379,
                checks,slot2,0,DOWN 2/3,1,* L7OK,,10.0.0.3:2379,
                alive,slot1,0,UP,1,L7OK,,10.0.0.1:2379,
                alive,slot2,0,UP,1,L7OK,,10.0.0.3:2379,
                unblocked,slot1,0,UP,1,L7OK,,10.0.0.1:2379,
                unblocked,slot2,0,UP,1,L7OK,,10.0.0.3:2379,
                reads,slot1,0,UP,1,L7OK,,10.0.0.1:2379,
                reads,slot2,0,UP,1,L7OK,,10.0.0.3:2379,
                start,timer,0,DOWN,1,L7TOUT,,0.0.0.0:1,
                clients,slot1,5,UP,1,L7OK,,10.0.0.1:2379,
                clients,slot2,7,UP,1,L7OK,,10.0.0.3:2379,
                """;
        ProxyRouting allSlow = ProxyRouting.of(HaproxyServerSlot.parse(table), List.of());
        ProxyRouting oneSlow = ProxyRouting.of(
                HaproxyServerSlot.parse(table.replace("DOWN 2/3", "UP").replace("5,UP", "5,NOLB")), List.of());

        assertEquals(List.of(), allSlow.faults());
        assertEquals(List.of("true it does not answer in time", "true it has only just recovered"), reasons(allSlow));
        assertEquals(List.of("false it does not answer in time", "true null"), reasons(oneSlow));
    }

    private static List<String> reasons(ProxyRouting routing) {
        return routing.members().stream()
                .map(it -> it.getsNewClients() + " " + it.reason())
                .toList();
    }

    @Test
    void anotherAnswerIsNeverAnEmptyList() {
        for (String answer : List.of(
                "",
                "Permission denied\n",
                TABLE.substring(0, TABLE.length() - 20),
                TABLE.replace("reads,", "other,"))) {
            assertThrows(IllegalArgumentException.class, () -> HaproxyServerSlot.parse(answer), answer);
        }
    }
}
