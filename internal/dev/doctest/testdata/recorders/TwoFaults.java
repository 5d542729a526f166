/** Server b votes twice in term 1, and forgets that term. */
class TwoFaults {
    record Ask(long term, long lastLogIndex, long lastLogTerm) {}

    record Vote(long term, boolean voteGranted) {}

    public static void main(String[] args) throws Exception {
        var hook = new Hook("trace.ndjson", "a", "b", "c");
        hook.state("a", "role", "candidate", "term", 1, "votedFor", "a");
        hook.state("b", "role", "follower", "term", 1, "votedFor", "a");
        hook.call("a", "c", new Ask(1, 0, 0)).accept(null);
        hook.call("a", "b", new Ask(1, 0, 0)).accept(new Vote(1, true));
        hook.restart("b");
        hook.state("b", "role", "follower", "term", 0, "votedFor", null);
        hook.call("c", "b", new Ask(1, 0, 0)).accept(new Vote(1, true));
    }
}
