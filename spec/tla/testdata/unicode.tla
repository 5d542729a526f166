---- MODULE unicode ----
\* Unicode symbols, tabs, and a difference without spaces.
EXTENDS Naturals
VARIABLES S, last
Init ≜ S = {} ∧ last = ⟨⟩
Add(n) ≜ ∧ n ∈ (1‥3)\S
         ∧ ∨ S' = S ∪ {n}
	   ∨ S' = {n}
	 ∧ last' = [k ∈ S ↦ k ≤ n]
Next ≜ ∃ n ∈ 0‥3 : Add(n)
====
