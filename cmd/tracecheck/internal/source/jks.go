package source

import (
	"bytes"
	"cmp"
	"crypto/sha1"
	"crypto/subtle"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"encoding/binary"
	"fmt"
	"slices"
	"unicode/utf16"
)

// This file reads stores of the type JKS. The usual Go library, keystore-go, takes only passwords in Latin-1, and does not hand out a key
// that it cannot decrypt.

func (p properties) openJKS(s javaStore, data []byte) (content stored, err error) {
	r := jksReader{rest: data[len(jksMagic):]}
	entries := r.entries()
	signed := data[:len(data)-len(r.rest)]
	digest := r.take(sha1.Size)
	switch password := p[s.password()]; {
	case r.isCut:
		return content, fmt.Errorf("%s is damaged: it ends too early", p[s.location()])
	case s == trustStore && password == "": // then Java does not verify the digest either
	case !bytes.Equal(digest, jksDigest(password, []byte("Mighty Aphrodite"), signed)):
		return content, p.wrongPassword(s, s.password())
	}
	for _, entry := range entries {
		content.addChain(entry.chain)
		if s != keyStore || entry.key == nil {
			continue
		}
		plain := decryptJKS(entry.key, cmp.Or(p["ssl.key.password"], p[s.password()]))
		if plain == nil {
			return content, p.wrongPassword(s, "ssl.key.password")
		}
		key, err := x509.ParsePKCS8PrivateKey(plain)
		if err != nil {
			return content, err
		}
		content.keys = append(content.keys, key)
	}
	return content, nil
}

// addChain adds the certificates of an entry. As for PEM, one that Go refuses is left out.
func (s *stored) addChain(chain [][]byte) {
	for k, encoded := range chain {
		certificate, err := x509.ParseCertificate(encoded)
		if err != nil {
			continue
		}
		s.certificates = append(s.certificates, certificate)
		if k == 0 {
			s.anchors = append(s.anchors, certificate)
		}
	}
}

// A jksEntry is an encrypted key with its chain, or one trusted certificate without a key.
type jksEntry struct {
	key   []byte
	chain [][]byte
}

type jksReader struct {
	rest  []byte
	isCut bool // a field has reached beyond the end
}

func (r *jksReader) entries() (all []jksEntry) {
	const keyTag = 1
	version := r.number(4)
	for left := r.number(4); left > 0 && !r.isCut; left-- {
		tag := r.number(4)
		r.take(r.number(2) + 8) // the alias and the date
		entry, certificates := jksEntry{}, uint64(1)
		if tag == keyTag {
			entry.key = r.take(r.number(4))
			certificates = r.number(4)
		}
		for ; certificates > 0 && !r.isCut; certificates-- {
			if version > 1 {
				r.take(r.number(2)) // the type, "X.509"
			}
			entry.chain = append(entry.chain, r.take(r.number(4)))
		}
		all = append(all, entry)
	}
	return all
}

func (r *jksReader) take(size uint64) (field []byte) {
	if size > uint64(len(r.rest)) {
		r.isCut = true
		return nil
	}
	field, r.rest = r.rest[:size], r.rest[size:]
	return field
}

func (r *jksReader) number(size uint64) (n uint64) {
	for _, b := range r.take(size) {
		n = n<<8 | uint64(b)
	}
	return n
}

// decryptJKS returns a key in PKCS #8, or nil if the password is wrong. The key lies between a salt and a digest, and is masked with
// a chain of digests that begins at the salt.
func decryptJKS(protected []byte, password string) []byte {
	var info struct {
		Algorithm pkix.AlgorithmIdentifier
		Data      []byte
	}
	if _, err := asn1.Unmarshal(protected, &info); err != nil || len(info.Data) < 2*sha1.Size {
		return nil
	}
	end := len(info.Data) - sha1.Size
	mask, key := info.Data[:sha1.Size], slices.Clone(info.Data[sha1.Size:end])
	for block := range slices.Chunk(key, sha1.Size) {
		mask = jksDigest(password, mask)
		subtle.XORBytes(block, block, mask)
	}
	if !bytes.Equal(info.Data[end:], jksDigest(password, key)) {
		return nil
	}
	return key
}

// jksDigest hashes a password in UTF-16, and then some data.
func jksDigest(password string, data ...[]byte) []byte {
	encoded, _ := binary.Append(nil, binary.BigEndian, utf16.Encode([]rune(password))) // numbers cannot fail
	digest := sha1.Sum(append(encoded, slices.Concat(data...)...))
	return digest[:]
}
