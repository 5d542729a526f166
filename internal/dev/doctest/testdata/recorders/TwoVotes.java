/** Server b votes twice in term 1. */
class TwoVotes {
    record Ask(long term, long lastLogIndex, long lastLogTerm) {}

    record Vote(long term, boolean voteGranted) {}

    public static void main(String[] args) throws Exception {
        var calls = new Calls(new java.io.PrintStream("trace.ndjson"));
        calls.begin("a", "b", "c");
        calls.call("a", "c", new Ask(1, 0, 0), null);
        calls.call("a", "b", new Ask(1, 0, 0), new Vote(1, true));
        calls.call("c", "b", new Ask(1, 0, 0), new Vote(1, true));
    }
}
