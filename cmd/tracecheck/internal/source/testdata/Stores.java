import java.io.File;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.security.Key;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** Writes stores with the key of keys.jks, and prints which authorities Java trusts by each. */
public class Stores {
    static Key key;
    static Certificate[] chain;

    public static void main(String[] args) throws Exception {
        KeyStore given = KeyStore.getInstance(new File("keys.jks"), (char[]) null);
        key = given.getKey("client", "hunter2-key".toCharArray());
        chain = given.getCertificateChain("client");
        Certificate other = CertificateFactory.getInstance("X.509").generateCertificate(new FileInputStream("other.der"));
        char[] plain = "hunter2".toCharArray();
        for (String type : List.of("jks", "pkcs12")) {
            char[] password = type.equals("jks") ? "hunter2-\u20ac\ud83d\udd11".toCharArray() : plain;
            for (String kind : List.of("chain", "both", "other", "leaf")) {
                KeyStore store = withKey(type, password, kind.equals("leaf") ? 1 : 2);
                if (!kind.equals("chain")) {
                    store.setCertificateEntry("trusted", kind.equals("other") ? other : chain[1]);
                }
                write(store, kind + "." + type, password);
                printAuthorities(kind + "." + type, password);
            }
        }
        KeyStore two = withKey("pkcs12", plain, 2);
        two.setKeyEntry("second", key, plain, chain);
        write(two, "two-keys", plain);
        write(withKey("pkcs12", "hunter2-key".toCharArray(), 2), "key-password", plain);
        write(withKey("jceks", plain, 2), "jceks", plain);
        System.setProperty("keystore.pkcs12.macAlgorithm", "NONE");
        write(withKey("pkcs12", plain, 2), "no-mac", plain);
    }

    static KeyStore withKey(String type, char[] password, int certificates) throws Exception {
        KeyStore store = KeyStore.getInstance(type);
        store.load(null, null);
        store.setKeyEntry("client", key, password, Arrays.copyOf(chain, certificates));
        return store;
    }

    static void write(KeyStore store, String name, char[] password) throws Exception {
        try (FileOutputStream out = new FileOutputStream(name)) {
            store.store(out, password);
        }
    }

    static void printAuthorities(String name, char[] password) throws Exception {
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(KeyStore.getInstance(new File(name), password));
        for (X509Certificate trusted : ((X509TrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers()) {
            if (!trusted.equals(chain[0])) {
                System.out.print(name + " trusts " + trusted.getSubjectX500Principal() + ";");
            }
        }
    }
}
